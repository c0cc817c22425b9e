#!/usr/bin/env bash
# Patches a scratch copy of the sources for 'speed --seed-loss'. In its build, the operation that
# LOGKV_SEEDED_LOSS names (get, put or set) uses 15 % more CPU time, on any machine.
set -euo pipefail
cd "${1:?usage: seed-losses.sh DIRECTORY}"
if [ -e .git ]; then
    echo "seed-losses: $1 is a checkout, not a scratch copy" >&2
    exit 2
fi

# Makes the method of the file $2 that starts with $3 pay for the operation $1.
seed() {
    local operation=$1 file=$2 method=$3 class=SeededLoss${1^} line
    line=$(grep -n -F "$method {" "$file" | cut -d : -f 1) || :
    if [[ ! $line =~ ^[0-9]+$ ]]; then
        echo "seed-losses: $file needs exactly one '$method'; name the method that replaced it" >&2
        exit 2
    fi
    sed -i "${line}a $class.pay();" "$file"
    cat >>"$file" <<JAVA

final class $class {
    private static final boolean IS_ON = "$operation".equals(System.getenv("LOGKV_SEEDED_LOSS"));
    private static int calls;
    private static long paidUpToNanos;

    static void pay() {
        if (IS_ON && ++calls % 4096 == 0) {
            spin();
        }
    }

    /** Spins for 15 % of the CPU time since the last call, without that of the JVM's own threads. */
    private static void spin() {
        var threads = (com.sun.management.ThreadMXBean) java.lang.management.ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        long now = 0;
        for (long nanos : threads.getThreadCpuTime(threads.getAllThreadIds())) {
            now += Math.max(0, nanos);
        }
        long owed = paidUpToNanos == 0 ? 0 : Math.max(0, now - paidUpToNanos) * 15 / 100;
        while (threads.getCurrentThreadCpuTime() < start + owed) {}
        paidUpToNanos = now + owed;
    }
}
JAVA
}

bucket=engine/src/main/java/dev/logkv/engine/store/StoreBucket.java
seed get $bucket 'public byte @Nullable [] get(byte[] key)'
seed put $bucket 'public void put(byte[] key, byte[] value)'
seed set server/src/main/java/dev/logkv/server/type/string/StringCommands.java 'private static void set(Call call)'
