package dev.logkv.server.keyspace;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which keys a server deletes to stay within its disk bound: Redis's {@code maxmemory-policy}. */
public enum EvictionPolicy {
    NOEVICTION,
    ALLKEYS_LRU,
    VOLATILE_LRU,
    ALLKEYS_RANDOM,
    VOLATILE_RANDOM,
    VOLATILE_TTL;

    /** Parses a policy name, or throws {@link IllegalArgumentException} if it is unsupported. */
    public static EvictionPolicy parse(String name) {
        String label = name.toLowerCase(Locale.ROOT);
        if (label.matches("(allkeys|volatile)-lfu")) {
            throw new IllegalArgumentException(
                    "LFU eviction is not supported; use " + label.replace("lfu", "lru"));
        }
        for (EvictionPolicy policy : values()) {
            if (policy.label().equals(label)) {
                return policy;
            }
        }
        throw new IllegalArgumentException(
                "the eviction policy must be one of "
                        + Stream.of(values())
                                .map(EvictionPolicy::label)
                                .collect(Collectors.joining(", ")));
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether this policy evicts only keys with an expiry time. */
    boolean isVolatile() {
        return this == VOLATILE_LRU || this == VOLATILE_RANDOM || this == VOLATILE_TTL;
    }

    boolean isLru() {
        return this == ALLKEYS_LRU || this == VOLATILE_LRU;
    }
}
