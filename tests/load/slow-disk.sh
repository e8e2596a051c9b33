# slow_disk is a command prefix that delays each flush by 5 ms. Flushes of different threads overlap, and the program keeps its process id.
# shellcheck shell=bash

readonly flush_calls=fsync,fdatasync,syncfs,msync
# shellcheck disable=SC2034 # The scripts that source this file use it.
readonly slow_disk=(strace -D -f --seccomp-bpf -o /dev/null -e "trace=$flush_calls" -e "inject=$flush_calls:delay_exit=5000")
