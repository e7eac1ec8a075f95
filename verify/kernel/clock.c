/*
 * A virtual clock for User-Mode Linux, loaded with LD_PRELOAD, so that no timeout in the guest depends on the host's load.
 *
 *  - While the guest computes, its time passes SLOWDOWN times slower than the host's.
 *  - When the guest becomes idle, its time jumps to the next timer.
 *  - While the file $CLOCK_PAUSE_FILE exists, an idle guest waits and no time passes.
 *
 * This relies on three properties of Linux 6.1's arch/um: it reads CLOCK_MONOTONIC, it has a single POSIX timer that it arms
 * with relative times, and it idles in sigsuspend() with SIGALRM blocked until then.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { SLOWDOWN = 50, NANOS_PER_SECOND = 1000000000, PAUSE_CHECK_NANOS = 50000000, PAUSE_POLL_MICROS = 100000 };

static struct {
  int (*clock_gettime)(clockid_t, struct timespec *);
  int (*timer_settime)(timer_t, int, const struct itimerspec *, struct itimerspec *);
  int (*sigsuspend)(const sigset_t *);
} libc;

/* The kernel's timer. It is periodic only during the boot. */
static struct {
  timer_t id;
  int64_t expiry;
  bool periodic;
} timer;

static const char *pause_file;
static int64_t skipped, pause_checked;

__attribute__((constructor)) static void initialise(void) {
  libc.clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  libc.timer_settime = dlsym(RTLD_NEXT, "timer_settime");
  libc.sigsuspend = dlsym(RTLD_NEXT, "sigsuspend");
  pause_file = getenv("CLOCK_PAUSE_FILE");
}

static int64_t to_nanos(struct timespec time) { return time.tv_sec * NANOS_PER_SECOND + time.tv_nsec; }

static struct timespec from_nanos(int64_t nanos) {
  return (struct timespec){.tv_sec = nanos / NANOS_PER_SECOND, .tv_nsec = nanos % NANOS_PER_SECOND};
}

static int64_t guest_time(void) {
  struct timespec host;
  libc.clock_gettime(CLOCK_MONOTONIC, &host);
  return to_nanos(host) / SLOWDOWN + skipped;
}

int clock_gettime(clockid_t clock, struct timespec *result) {
  if (clock != CLOCK_MONOTONIC) return libc.clock_gettime(clock, result);
  *result = from_nanos(guest_time());
  return 0;
}

int timer_settime(timer_t id, int flags, const struct itimerspec *setting, struct itimerspec *previous) {
  int64_t delay = to_nanos(setting->it_value), interval = to_nanos(setting->it_interval);
  timer.id = id;
  timer.expiry = guest_time() + delay;
  timer.periodic = interval != 0;
  struct itimerspec host = {.it_value = from_nanos(delay * SLOWDOWN), .it_interval = from_nanos(interval * SLOWDOWN)};
  return libc.timer_settime(id, flags, &host, previous);
}

int sigsuspend(const sigset_t *mask) {
  int64_t idle_since = guest_time();
  if (pause_file != NULL && idle_since - pause_checked >= PAUSE_CHECK_NANOS) {
    pause_checked = idle_since;
    while (access(pause_file, F_OK) == 0) usleep(PAUSE_POLL_MICROS);
  }
  if (!timer.periodic) {
    /* This also subtracts the time spent in a pause. */
    skipped += (timer.expiry > idle_since ? timer.expiry : idle_since) - guest_time();
    libc.timer_settime(timer.id, 0, &(struct itimerspec){0}, NULL);
    raise(SIGALRM);
  }
  return libc.sigsuspend(mask);
}
