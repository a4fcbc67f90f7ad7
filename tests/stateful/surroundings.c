/* surroundings: preloaded, it lets a test say what a host sees. The size of the file `days` is how many days the wall clock is ahead of
   a year ago; a path with "nfs-mount" in it is on NFS. */
#define _GNU_SOURCE
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t which, struct timespec *to) {
    const int answer = (int)syscall(SYS_clock_gettime, which, to);
    struct stat days;
    if (which == CLOCK_REALTIME && stat("days", &days) == 0) to->tv_sec += (days.st_size - 365) * 86400;
    return answer;
}

int statfs(const char *path, struct statfs *to) {
    const int answer = (int)syscall(SYS_statfs, path, to);
    if (strstr(path, "nfs-mount")) to->f_type = 0x6969;
    return answer;
}
