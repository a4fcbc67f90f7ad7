/* Preloaded into a host. It keeps what a disk would hold after a power failure: each file and directory as it was at its last sync.

   MQB_DISK          the directory whose syncs it takes over, as an absolute path without links
   MQB_DISK_IMAGE    gets one file for each inode, with the content of a file or with the lines "INODE d|f NAME" of a directory
   MQB_FAILING_SYNC  the number of the sync, from 1, before which the process is killed; 0 for none */
#include <dirent.h>
#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static atomic_long sync_count;

static const char* setting(const char* name) {
    const char* const value = getenv(name);
    if (value == nullptr) abort();
    return value;
}

static void copy_directory(const char* path, FILE* to) {
    DIR* const directory = opendir(path);
    if (directory == nullptr) abort();
    for (const struct dirent* entry = readdir(directory); entry != nullptr; entry = readdir(directory))
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
            fprintf(to, "%ju %c %s\n", (uintmax_t)entry->d_ino, entry->d_type == DT_DIR ? 'd' : 'f', entry->d_name);
    closedir(directory);
}

static void copy_file(const char* path, FILE* to) {
    FILE* const from = fopen(path, "re");
    if (from == nullptr) abort();
    for (int byte = getc(from); byte != EOF; byte = getc(from)) putc(byte, to);
    fclose(from);
}

static int keep(int descriptor, long system_call) {
    char link[64];
    char path[PATH_MAX] = {};
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    const char* const disk = setting("MQB_DISK");
    if (readlink(link, path, sizeof path - 1) < 0 || strncmp(path, disk, strlen(disk)) != 0) return (int)syscall(system_call, descriptor);
    if (++sync_count == strtol(setting("MQB_FAILING_SYNC"), nullptr, 10)) raise(SIGKILL);

    struct stat status;
    if (fstat(descriptor, &status) != 0) abort();
    snprintf(path, sizeof path, "%s/%ju", setting("MQB_DISK_IMAGE"), (uintmax_t)status.st_ino);
    char staged[PATH_MAX + 8]; /* another thread may end the process meanwhile */
    snprintf(staged, sizeof staged, "%s.new", path);
    FILE* const image = fopen(staged, "we");
    if (image == nullptr) abort();
    if (S_ISDIR(status.st_mode))
        copy_directory(link, image);
    else
        copy_file(link, image);
    return fclose(image) == 0 ? rename(staged, path) : -1;
}

[[gnu::visibility("default")]] int fsync(int descriptor) { return keep(descriptor, SYS_fsync); }

[[gnu::visibility("default")]] int fdatasync(int descriptor) { return keep(descriptor, SYS_fdatasync); }
