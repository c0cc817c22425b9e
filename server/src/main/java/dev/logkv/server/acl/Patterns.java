package dev.logkv.server.acl;

import dev.logkv.server.command.Permission;
import dev.logkv.server.resp.Glob;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The patterns that grant keys, buckets or channels. */
final class Patterns {
    private static final String ALL = "*";

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Grant(String pattern, byte[] glob, Permission permission) {}

    private final Map<String, Grant> byPattern = new LinkedHashMap<>();
    private Permission onAll = Permission.ANY;

    void add(String pattern, Permission permission) {
        Grant earlier = byPattern.get(pattern);
        Permission sum = earlier == null ? permission : earlier.permission().plus(permission);
        if (pattern.equals(ALL)) {
            onAll = sum;
        }
        byPattern.put(pattern, new Grant(pattern, pattern.getBytes(StandardCharsets.UTF_8), sum));
    }

    void addAll() {
        clear();
        add(ALL, Permission.READ_WRITE);
    }

    void clear() {
        byPattern.clear();
        onAll = Permission.ANY;
    }

    /** Returns whether the pattern {@code *} grants at least reading or writing. */
    boolean grantsOnAll(Permission needed) {
        return onAll != Permission.ANY && onAll.includes(needed);
    }

    boolean grantsAll() {
        return onAll == Permission.READ_WRITE;
    }

    /** As in Redis, a single pattern must grant all that is needed. */
    boolean grants(byte[] name, Permission needed) {
        for (Grant grant : byPattern.values()) {
            if (grant.permission().includes(needed) && Glob.matches(grant.glob(), name)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a subscription's pattern is granted, which needs the very same pattern. */
    boolean grantsPattern(byte[] pattern) {
        return grantsAll()
                || byPattern.values().stream()
                        .anyMatch(grant -> Arrays.equals(grant.glob(), pattern));
    }

    /** Returns the rules, in which a prefix and a sign enclose the permission. */
    String describe(String prefix, char sign) {
        return byPattern.values().stream()
                .map(grant -> prefix + letters(grant.permission()) + sign + grant.pattern())
                .collect(Collectors.joining(" "));
    }

    private static String letters(Permission permission) {
        return switch (permission) {
            case READ -> "%R";
            case WRITE -> "%W";
            case ANY, READ_WRITE -> "";
        };
    }
}
