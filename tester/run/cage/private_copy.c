/* private_copy.c - the only sources and headers that a caged compiler can read.
 * Layer: tester/run/cage. See private_copy.h. */
#include "tester/run/cage/private_copy.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

/* Without links, because a compiler records the real path of the folder that it
 * runs in. An equals sign would end that path in clang's -ffile-prefix-map, so
 * a TMPDIR with one is passed over. */
static char *temporary_folder(void)
{
    const char *named = getenv("TMPDIR");
    bool is_named = named && named[0] == '/';
    char *folder = realpath(is_named ? named : "/tmp", NULL);
    if (folder && strchr(folder, '=')) {
        free(folder);
        folder = realpath("/tmp", NULL);
    }
    return folder;
}

static void complain_of_writing(const struct private_copy *copy)
{
    complain("cannot write the compiler's files to %s: %s; set TMPDIR to "
             "another folder",
             copy->scratch, strerror(errno));
}

/* Make the folders for the copy of a path, and return where that belongs, for
 * the caller to free. NULL: errno says why not. */
static char *make_place(const struct private_copy *copy, const char *path)
{
    LAB_ASSERT(path[0] == '/');
    LAB_ASSERT(strstr(path, "/../") == NULL); /* it could leave the copy */
    char *place = text_of("%s%s", copy->files, path);

    for (char *slash = place + strlen(copy->files); slash;
         slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        if (mkdir(place, 0700) != 0 && errno != EEXIST) {
            free(place);
            return NULL;
        }
        *slash = '/';
    }
    return place;
}

static bool make_link(const struct private_copy *copy, const char *folder)
{
    OWNED char *path = text_of("%s/" PRIVATE_COPY_LINK, folder);
    OWNED char *place = make_place(copy, path);
    if (!place || symlink(copy->files, place) != 0) {
        complain_of_writing(copy);
        return false;
    }
    return true;
}

bool private_copy_open(struct private_copy *copy, const char *folder)
{
    *copy = (struct private_copy){.scratch = NULL};

    char *parent = temporary_folder();
    char *scratch = parent ? text_of("%s/raftlab-build.XXXXXX", parent) : NULL;
    if (!scratch || !mkdtemp(scratch)) {
        complain("cannot make a temporary folder for the compiler: %s; set "
                 "TMPDIR to a writable folder",
                 strerror(errno));
        free(scratch);
        free(parent);
        return false;
    }
    free(parent);

    copy->scratch = scratch;
    copy->files = text_of("%s/files", scratch);
    copy->start = text_of("%s%s", copy->files, folder);
    copy->output = text_of("%s/output", scratch);
    return make_link(copy, folder);
}

void private_copy_close(struct private_copy *copy)
{
    discard_folder(copy->scratch);
    free(copy->files);
    free(copy->start);
    free(copy->output);
    *copy = (struct private_copy){.scratch = NULL};
}

static void remove_all(char *text, const char *unwanted)
{
    size_t length = strlen(unwanted);
    for (char *at = text; (at = strstr(at, unwanted)) != NULL;) {
        memmove(at, at + length, strlen(at + length) + 1);
    }
}

/* gcc prints the real path of a system header if that is the shorter one. */
void private_copy_name_originals(const struct private_copy *copy, char *text)
{
    remove_all(text, PRIVATE_COPY_LINK);
    remove_all(text, copy->files);
}

/* ---- Files --------------------------------------------------------------*/

bool private_copy_write(const struct private_copy *copy, const char *path,
                        struct bytes content)
{
    OWNED char *place = make_place(copy, path);
    FILE *file = place ? fopen(place, "we") : NULL;
    bool written = file && (content.size == 0 ||
                            fwrite(content.data, content.size, 1, file) == 1);
    if (file && fclose(file) != 0) {
        written = false;
    }

    if (!written) {
        complain_of_writing(copy);
    }
    return written;
}

/* The intake has refused links and pipes, but a file may have been replaced
 * since. The caller frees the content in any case. False: errno says why. */
static bool read_regular(const char *path, struct bytes *content)
{
    int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }

    struct stat about;
    bool is_read = fstat(fd, &about) == 0;
    if (is_read && !S_ISREG(about.st_mode)) {
        errno = EINVAL;
        is_read = false;
    }

    size_t size = is_read ? (size_t)about.st_size : 0;
    *content = (struct bytes){lab_xmalloc(size + 1), 0};
    for (ssize_t count = 1; count > 0 && content->size < size;) {
        count = TEMP_FAILURE_RETRY(
            read(fd, content->data + content->size, size - content->size));
        is_read = count >= 0;
        content->size += is_read ? (size_t)count : 0;
    }

    int error = errno;
    close(fd);
    errno = error;
    return is_read;
}

bool private_copy_add(const struct private_copy *copy, const char *path)
{
    struct bytes content = {NULL, 0};
    bool is_read = read_regular(path, &content);
    if (!is_read) {
        complain("cannot read %s: %s", path, strerror(errno));
    }

    bool added = is_read && private_copy_write(copy, path, content);
    bytes_free(&content);
    return added;
}

bool private_copy_read_output(const struct private_copy *copy, const char *name,
                              struct bytes *content)
{
    OWNED char *path = text_of("%s/%s", copy->output, name);
    *content = (struct bytes){NULL, 0};
    return read_regular(path, content);
}
