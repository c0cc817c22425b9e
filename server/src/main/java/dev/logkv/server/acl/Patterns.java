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

    /**
     * Returns whether one pattern grants a permission on all names with a prefix: it matches the
     * prefix, and ends with a wildcard.
     */
    boolean grantsUnder(byte[] prefix, Permission needed) {
        return byPattern.values().stream()
                .anyMatch(grant ->
                        grant.permission().includes(needed)
                                && isOpenEnded(grant.pattern())
                                && (grant.pattern().equals(ALL)
                                        || Glob.matches(grant.glob(), prefix)));
    }

    /** Returns whether a pattern ends with a star that is neither escaped nor inside brackets. */
    private static boolean isOpenEnded(String pattern) {
        String unescaped = pattern.replaceAll("\\\\.", "_");
        return unescaped.endsWith(ALL) && unescaped.lastIndexOf('[') <= unescaped.lastIndexOf(']');
    }

    boolean grantsAll() {
        return onAll == Permission.READ_WRITE;
    }

    /**
     * Returns whether a matching pattern grants the needed permission. As in Redis, the permissions
     * of different patterns are not combined.
     */
    boolean grants(byte[] name, Permission needed) {
        for (Grant grant : byPattern.values()) {
            if (grant.permission().includes(needed) && Glob.matches(grant.glob(), name)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a pattern subscription is allowed, which requires a grant of {@code *} or of
     * the identical pattern.
     */
    boolean grantsPattern(byte[] pattern) {
        return grantsAll()
                || byPattern.values().stream()
                        .anyMatch(grant -> Arrays.equals(grant.glob(), pattern));
    }

    /** Formats each pattern as prefix, permission, sign and glob, as in {@code bucket%R~a*}. */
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
