/* edited_file.h: changes a file so that a failure leaves it as it was, and concurrent changes are
 * applied one after the other. Functions return 0 or an errno value. */
#ifndef DMONITOR_EDITED_FILE_H
#define DMONITOR_EDITED_FILE_H

struct edited_file {
	char *path;      /* with symbolic links resolved */
	int descriptor;  /* holds the lock */
	bool created;    /* the file is new, and is removed again if it stays empty */
	char *next_path; /* the temporary replacement file, until it is committed */
	int next;
};

/* Open and lock ${path}. ${flags} may contain O_CREAT, which uses mode 0600, and O_EXCL. Call
 * edited_file_close() also after a failure. */
int edited_file_open(struct edited_file *file, const char *path, int flags);

/* Append in place, which also works on a file that is bind-mounted or in a read-only directory. */
int edited_file_append(struct edited_file *file, const char *text);

/* Write ${text} to a temporary file with the same owner, group, mode and extended attributes. */
int edited_file_prepare(struct edited_file *file, const char *text);

/* Atomically replace the file with the prepared one. */
int edited_file_commit(struct edited_file *file);

void edited_file_close(struct edited_file *file);

#endif
