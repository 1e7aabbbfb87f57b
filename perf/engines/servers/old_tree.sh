#!/bin/sh
# old_tree.sh: creates the temporary tree of `run --against REVISION`. It only reads the user's repository.
#
#   old_tree.sh check_out REPOSITORY COMMIT TREE   the revision, with its submodules
#   old_tree.sh copy REPOSITORY TREE FILE          a file of the working tree
#   old_tree.sh source REPOSITORY TREE FILE        the same, unless it is a binary
#   old_tree.sh engines REPOSITORY TREE            all source files of engines
#   old_tree.sh added REPOSITORY TREE DIRECTORY    the files of that directory that the revision lacks
#
# A FILE or DIRECTORY is relative to the repository.
set -eu

# The modification time shows where a file came from; see old_tree_files.c. All precede any output of a build.
REVISION_TIME=1000000000
ADDED_TIME=900000000
EDITED_TIME=900000010
EQUAL_TIME=900000020

git() { command git -c core.quotePath=false -c core.fsmonitor=false -c core.hooksPath=/dev/null "$@"; }

# The tree is a repository that borrows the user's objects, because builds often ask git for the version.
populate() (
	cd "$1"
	git init --quiet --template= --object-format="$(git rev-parse --show-object-format)" "$3"
	realpath "$(git rev-parse --git-path objects)" >"$3/.git/objects/info/alternates"
	shallow=$(git rev-parse --git-path shallow)
	[ ! -f "$shallow" ] || cp "$shallow" "$3/.git"
	git for-each-ref --format='create %(refname) %(objectname)' refs/tags | git -C "$3" update-ref --stdin
	git -C "$3" update-ref --no-deref HEAD "$2"

	# The user's repository writes the files, so that its filters and its remote for missing objects apply.
	export GIT_INDEX_FILE="$3/.git/index"
	git --work-tree="$3" -c core.sparseCheckout=false -c core.splitIndex=false read-tree --reset -u --no-recurse-submodules "$2"
	unset GIT_INDEX_FILE

	git ls-tree -r "$2" | sed -n 's/^160000 commit //p' | while read -r commit path; do
		if [ -e "$path/.git" ] && git -C "$path" cat-file -e "$commit" 2>/dev/null; then
			populate "$1/$path" "$commit" "$3/$path"
		else
			echo "warning: the old tree lacks the submodule $path, because its commit $commit has not been fetched" >&2
		fi
	done
)

check_out() {
	populate "$@"
	find "$3" -name .git -prune -o -type f -exec touch -d "@$REVISION_TIME" {} +
}

# A symbolic link in the revision could lead out of the tree.
stays_in_tree() {
	case $(realpath -m "$tree/$(dirname "./$1")")/ in
	"$tree"/*) return 0 ;;
	*) return 1 ;;
	esac
}

is_binary() { head -c 7 "./$1" | LC_ALL=C grep -qaE '^(.ELF|!<arch>)'; }

copy_file() {
	[ -f "$1" ] && stays_in_tree "$1" || return 0

	if [ ! -f "$tree/$1" ]; then
		time=$ADDED_TIME
	elif ! cmp -s "./$1" "$tree/$1"; then
		time=$EDITED_TIME
	elif [ "$(stat -c %Y "$tree/$1")" -gt "$EQUAL_TIME" ]; then
		time=$EQUAL_TIME
	else
		return 0 # it has been copied already
	fi
	mkdir -p "$tree/$(dirname "./$1")"
	cp --remove-destination "./$1" "$tree/$1"
	touch -d "@$time" "$tree/$1"
}

# A copied binary would bring the working tree's code into the old side.
copy_sources() {
	while IFS= read -r file; do
		if [ -f "$file" ] && ! is_binary "$file"; then
			copy_file "$file"
		fi
	done
}

# A committed binary of the engine would not be rebuilt from the copied source.
copy_source() {
	if [ -f "$1" ] && is_binary "$1" && stays_in_tree "$1"; then
		rm -f "$tree/$1"
	fi
	printf '%s\n' "$1" | copy_sources
}

engines() { git grep --untracked -IlE 'dmonitor_engine *[=:{]|DMONITOR_ENGINE_SOCKET' | copy_sources; }

# Subdirectories count only if the whole directory is new. Otherwise, they may hold anything, up to the whole repository.
added() {
	if [ -d "$tree/$1" ]; then
		git -C "./$1" ls-files --cached --others --exclude-standard --directory | grep -v / || true
	elif git check-ignore --quiet "./$1" 2>/dev/null && ls "./$1"/*.ini >/dev/null 2>&1; then # an ignored copy of a benchmark
		git -C "./$1" ls-files --others
	else
		git -C "./$1" ls-files --cached --others --exclude-standard
	fi | while IFS= read -r name; do
		[ -e "$tree/$1/$name" ] || printf '%s\n' "$1/$name"
	done | copy_sources
}

action=$1
shift
case $action in
check_out) check_out "$@" ;;
*)
	cd "$1"
	tree=$2
	shift 2
	case $action in
	copy) copy_file "$@" ;;
	source) copy_source "$@" ;;
	engines) engines ;;
	added) added "$@" ;;
	esac
	;;
esac
