/*
 * A preloaded library that delays each fsync by as many milliseconds as the file FSYNC_DELAY_FILE
 * has bytes. Truncating that file also releases the calls that are waiting.
 *
 * The size of the file CRASH_FILE counts down before and after each rename, and the process is killed
 * when it reaches 0.
 */
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { STEP_MILLIS = 50 };

static void delay(void) {
    const char *path = getenv("FSYNC_DELAY_FILE");
    struct stat file;
    for (off_t waited = 0; stat(path, &file) == 0 && waited < file.st_size; waited += STEP_MILLIS) {
        usleep(STEP_MILLIS * 1000);
    }
}

int fsync(int fd) {
    delay();
    return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
    delay();
    return syscall(SYS_fdatasync, fd);
}

int msync(void *address, size_t length, int flags) {
    delay();
    return syscall(SYS_msync, address, length, flags);
}

static void count_down(void) {
    const char *path = getenv("CRASH_FILE");
    struct stat file;
    if (stat(path, &file) == 0 && file.st_size > 0 && truncate(path, file.st_size - 1) == 0 && file.st_size == 1) {
        raise(SIGKILL);
    }
}

int rename(const char *from, const char *to) {
    count_down();
    int result = renameat(AT_FDCWD, from, AT_FDCWD, to);
    if (result == 0) {
        count_down();
    }
    return result;
}
