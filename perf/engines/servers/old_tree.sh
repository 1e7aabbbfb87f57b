#!/bin/bash
# old_tree.sh: creates the temporary tree of `run --against REVISION`. It only reads the user's repository.
#
#   old_tree.sh check_out REPOSITORY TREE COMMIT   the revision with its submodules, and TREE.changes
#   old_tree.sh copy REPOSITORY TREE FILE          a file of the working tree
#   old_tree.sh source REPOSITORY TREE FILE        the same, unless it is a binary
#   old_tree.sh helper REPOSITORY TREE FILE        the same, unless it is a symbolic link that the revision has
#   old_tree.sh engines REPOSITORY TREE            all source files of engines
#   old_tree.sh added REPOSITORY TREE DIRECTORY    the files of that directory that the revision lacks
#
# A FILE or DIRECTORY is relative to the repository. git_prepare() has set up the environment.
#
# Any failure ends the script. Bash suspends that rule within a condition, so conditions call no function that has several steps.
set -euo pipefail
shopt -s inherit_errexit lastpipe

# The modification time shows where a file came from; see old_tree_files.c. All precede any output of a build.
REVISION_TIME=1000000000
ADDED_TIME=900000000
EDITED_TIME=900000010
EQUAL_TIME=900000020

# Set `found` to whether a command exits with 0 or with 1. Any other status is a failure.
ask() {
	local status=0
	"$@" || status=$?
	((status <= 1)) || exit "$status"
	found=$((status == 0))
}

# git_at GIT_DIRECTORY WORK_TREE ARGUMENT...: the repository of a removed submodule names a work tree that no longer exists.
git_at() { git -C "$2" --git-dir="$1" --work-tree="$2" "${@:3}"; }

# The same with the index INDEX, which comes first, and is complete whatever the user's settings are.
git_with_index() {
	GIT_INDEX_FILE=$1 git_at "$2" "$3" -c core.sparseCheckout=false -c index.sparse=false -c core.splitIndex=false \
		-c core.ignoreStat=false "${@:4}"
}

# git_path GIT_DIRECTORY NAME
git_path() { git_at "$1" "$tree" rev-parse --path-format=absolute --git-path "$2"; }

# Each tree is a repository, because builds often ask git for the version.
# create_repository DIRECTORY MODEL: MODEL is a git directory with the same object format.
create_repository() {
	local format
	format=$(git_at "$2" "$tree" rev-parse --show-object-format)
	git init --quiet --template= --object-format="$format" "$1"
}

# borrow DIRECTORY GIT_DIRECTORY: create a repository that uses the objects and tags of another one.
borrow() {
	local shallow
	create_repository "$1" "$2"
	git_path "$2" objects >"$1/.git/objects/info/alternates"
	shallow=$(git_path "$2" shallow)
	[[ ! -f $shallow ]] || cp "$shallow" "$1/.git"
	git_at "$2" "$1" for-each-ref --format='create %(refname) %(objectname)' refs/tags | git -C "$1" update-ref --stdin
}

# List the files of `commit` that differ in the working tree, as git sees them. The user's index may hide changes, so it only
# shows which files a sparse checkout omits.
list_changes() {
	local index=$tree.index here=$repository/$prefix
	if [[ ! -d $here ]]; then
		git_at "$source" "$old" ls-tree -r -z --name-only "$commit"
		return
	fi

	git_with_index "$index" "$source" "$here" read-tree --no-recurse-submodules "$commit"
	git_with_index "$index" "$source" "$here" update-index -q --ignore-submodules --refresh
	git_with_index "$index" "$source" "$here" diff-files -z --name-only --ignore-submodules --diff-filter=d
	git_at "$source" "$here" ls-files -z -t | sed -zn 's/^S //p' | sort -z >"$tree.omitted"
	git_with_index "$index" "$source" "$here" diff-files -z --name-only --ignore-submodules --diff-filter=D | sort -z |
		comm -z -23 - "$tree.omitted"
}

# populate PREFIX COMMIT SOURCE WORKING: check COMMIT out in TREE/PREFIX, from the git directory SOURCE. WORKING is the place of
# that repository in the working tree, if it has one. PREFIX is empty, or ends with a slash.
populate() {
	local prefix=$1 commit=$2 source=$3 working=$4 old=$tree/$1 entry id
	[[ -d $old/.git ]] || borrow "$old" "$source"
	git -C "$old" update-ref --no-deref HEAD "$commit"

	# The user's repository writes the files, so that its filters and its remote for missing objects apply.
	git_with_index "$old/.git/index" "$source" "$old" read-tree --reset -u --no-recurse-submodules "$commit"
	mkdir -p "$tree.changes/$prefix"
	list_changes | (cd "$old" && xargs -0r cp -RP --parents --attributes-only --no-preserve=mode -t "$tree.changes/$prefix" --)

	git_at "$source" "$old" ls-tree -r -z "$commit" | sed -zn '/^160000 /p' | while IFS= read -rd '' entry; do
		read -r _ _ id <<<"${entry%%$'\t'*}"
		add_submodule "${entry#*$'\t'}" "$id" </dev/null
	done
}

# The following functions use the variables of the call of populate() for the superproject.

# submodule_name PATH: print its name in the revision, if it has one.
submodule_name() {
	local entry
	[[ -f $old/.gitmodules ]] || return 0
	git config --file "$old/.gitmodules" --null --list | while IFS= read -rd '' entry; do
		if [[ $entry == submodule.*.path$'\n'"$1" ]]; then
			entry=${entry#submodule.}
			printf '%s' "${entry%.path$'\n'*}"
		fi
	done
}

# Set `origin` to the git directory that has the commit `id` of the submodule `name`, if there is one. Git keeps it under
# modules/ when the submodule is moved or removed.
find_commit() {
	local common candidate
	common=$(git_at "$source" "$old" rev-parse --path-format=absolute --git-common-dir)
	for candidate in "$checkout" "$source/modules/$name" "$common/modules/$name"; do
		[[ -f $candidate/HEAD ]] || continue
		ask git_at "$candidate" "$old" cat-file -e "$id"
		if ((found)); then
			origin=$candidate
			return
		fi
	done
}

# fetch_from URL: the user's settings have the credentials. Without a terminal, a request for a password fails instead of hanging.
fetch_from() {
	echo "fetching commit ${id:0:8} of the submodule $prefix$path from $(sed -E 's|//[^/]*@|//|' <<<"$1")" >&2
	setsid --wait git -C "$old/$path" -c include.path="$settings" -c core.bare=false -c remote.origin.url="$1" \
		fetch --quiet --depth=1 --no-tags --no-recurse-submodules --no-auto-gc --end-of-options "$1" "$id" &&
		git -C "$old/$path" config remote.origin.url "$1"
}

# Fetch the commit `id` into the old tree: from the URL that the user has registered, or else from the revision's.
fetch_commit() {
	local settings registered remote url
	settings=$(git_path "${checkout:-$top}" config)
	registered=$(git -C "$owner" config --default= "submodule.$name.url")
	create_repository "$old/$path" "$source"
	origin=$old/$path/.git
	if [[ $registered ]] && fetch_from "$registered"; then
		return
	fi

	# Git resolves a relative URL, and allows only safe protocols for one that does not come from the user.
	remote=$(git_at "$source" "$old" config --default="$working" remote.origin.url)
	if [[ $name ]]; then
		git -C "$old" -c remote.origin.url="$remote" --literal-pathspecs submodule --quiet init -- "$path"
		url=$(git -C "$old" config "submodule.$name.url")
		if [[ $url != "$registered" ]] && GIT_PROTOCOL_FROM_USER=0 fetch_from "$url"; then
			return
		fi
	fi
	echo "cannot find or fetch commit $id of the submodule $prefix$path; fetch it yourself${name:+, or, if the benchmark does" \
		"not need it, run in $owner: git config submodule.$name.update none}" >&2
	exit 1
}

# add_submodule PATH COMMIT
add_submodule() {
	local path=$1 id=$2 name now=$1 recorded='' checkout='' origin='' update actual
	local owner=$repository # its configuration has the user's settings for the submodule
	name=$(submodule_name "$path")
	if [[ -e $working/.git ]]; then
		owner=$working
		if [[ $name && -f $working/.gitmodules ]]; then
			now=$(git config --file "$working/.gitmodules" --default="$path" "submodule.$name.path")
		fi
		ask git -C "$working" rev-parse --quiet --verify ":0:$now" >"$tree.recorded"
		recorded=$(<"$tree.recorded")
	fi

	if [[ -e $working/$now/.git ]]; then
		checkout=$(git -C "$working/$now" rev-parse --absolute-git-dir)
		actual=$(git -C "$working/$now" rev-parse --verify HEAD)
		[[ $actual == "${recorded:-$actual}" ]] || echo "warning: the new side runs commit ${actual:0:8} of the submodule" \
			"$prefix$now, but the index has ${recorded:0:8}; to measure that one, run git submodule update" >&2
	elif [[ $recorded && ! -f $working/$now ]]; then
		echo "warning: neither side has the submodule $prefix$now, because it is not checked out" >&2
		return
	fi

	find_commit
	if [[ ! $origin ]]; then
		update=$(git -C "$owner" config --default= "submodule.$name.update")
		if [[ $update == none || ! $name$checkout ]]; then
			echo "warning: the old tree lacks the submodule $prefix$path, which is not configured to be fetched" >&2
			return
		fi
		fetch_commit
	fi
	populate "$prefix$path/" "$id" "$origin" "$working/$now"
}

check_out() {
	top=$(git rev-parse --absolute-git-dir)
	mkdir "$tree"
	populate '' "$1" "$top" "$repository"
	find "$tree" -name .git -prune -o ! -type d -exec touch --no-dereference -d "@$REVISION_TIME" {} +
}

# is_within TOP DIRECTORY: a symbolic link could lead elsewhere.
is_within() { [[ $(realpath -m "$1/$2")/ == "$1"/* ]]; }

is_binary() { [[ -f $1 ]] && { cmp -sn 4 "./$1" - <<<$'\177ELF' || cmp -sn 7 "./$1" - <<<'!<arch>'; }; }

# put FILE TIME OPTION...
put() {
	mkdir -p "$tree/$(dirname "./$1")"
	cp --remove-destination --no-target-directory "${@:3}" "./$1" "$tree/$1"
	touch --no-dereference -d "@$2" "$tree/$1"
}

copy_file() {
	[[ -f $1 ]] && is_within "$tree" "$(dirname "./$1")" || return 0

	local name
	name=$(realpath -m --relative-to="$tree" "$tree/$1")
	if [[ ! -f $tree/$1 ]]; then
		put "$1" $ADDED_TIME
	elif ! cmp -s "./$1" "$tree/$1" && [[ -L $1 || $name != "$1" || -e $tree.changes/$1 ]]; then
		put "$1" $EDITED_TIME
	elif [[ -L $tree/$1 ]] || (($(stat -c %Y "$tree/$1") > EQUAL_TIME)); then # otherwise, it has been copied already
		put "$1" $EQUAL_TIME
	fi
}

# A link may select the code under test. Its target is therefore not copied, and the revision keeps its own link.
copy_link() {
	if [[ -L $1 && ! -L $tree/$1 && ! -e $tree/$1 ]] && is_within "$tree" "$(dirname "./$1")"; then
		put "$1" $ADDED_TIME --no-dereference
	fi
}

# A copied binary would bring the working tree's code into the old side. A committed one would not be rebuilt from the copied
# source. A link to a binary leads to what each tree builds.
copy_source() {
	if ! is_binary "$1"; then
		copy_file "$1"
	elif [[ -L $1 || -L $tree/$1 ]]; then
		copy_link "$1"
	elif is_within "$tree" "$(dirname "./$1")"; then
		rm -f "$tree/$1"
	fi
}

copy_helper() {
	if is_binary "$1"; then
		return
	elif [[ -L $1 || -L $tree/$1 ]]; then
		copy_link "$1"
	else
		copy_file "$1"
	fi
}

engines() {
	local file
	git ls-files -z --cached --others --exclude-standard | while IFS= read -rd '' file; do
		[[ ! -f $file || -L $file || ! -r $file ]] || printf './%s\0' "$file"
	done | xargs -0r sh -c 'grep -IlZE "dmonitor_engine *[=:{]|DMONITOR_ENGINE_SOCKET" "$@" || [ $? = 1 ]' sh |
		while IFS= read -rd '' file; do
			copy_file "${file#./}"
		done
}

# Subdirectories count only if the whole directory is new. Otherwise, they may hold anything, up to the whole repository.
added() {
	local name options=(--cached --others --exclude-standard) skipped='*/'
	is_within "$repository" "$1" || return 0
	if [[ -d $tree/$1 ]]; then
		options+=(--directory)
		skipped='*/*'
	elif compgen -G "$(printf %q "./$1")/*.ini" >/dev/null; then
		ask git -C "./$1" check-ignore --quiet .
		((!found)) || options=(--others) # an ignored copy of a benchmark
	fi

	git -C "./$1" ls-files -z "${options[@]}" | while IFS= read -rd '' name; do
		# shellcheck disable=SC2053 # a pattern
		[[ $name == $skipped || -e $tree/$1/$name ]] || copy_helper "$1/$name"
	done
}

repository=$2 tree=$3
cd "$repository"
case $1 in
check_out) check_out "$4" ;;
copy) copy_file "$4" ;;
source) copy_source "$4" ;;
helper) copy_helper "$4" ;;
engines) engines ;;
added) added "$4" ;;
esac
