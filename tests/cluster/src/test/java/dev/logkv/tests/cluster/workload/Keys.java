package dev.logkv.tests.cluster.workload;

import dev.logkv.server.spi.SlotRange;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Finds names by their slot. */
public final class Keys {
    private Keys() {}

    /** Returns the first name in some slots that is a prefix and a number. */
    public static String in(SlotRange slots, String prefix) {
        int number = 0;
        while (!slots.contains(JedisClusterCRC16.getSlot(prefix + number))) {
            number++;
        }
        return prefix + number;
    }
}
