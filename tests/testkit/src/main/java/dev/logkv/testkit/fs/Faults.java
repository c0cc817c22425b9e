package dev.logkv.testkit.fs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Injects failures into the calls of a simulated file system. Each rule counts every matching call,
 * failed or not. If several rules fire, the oldest decides the kind of failure.
 *
 * <p>Thread-safe.
 */
public final class Faults {

    /** The kind of failure. */
    public enum Kind {
        /**
         * An I/O error. The call has no effect, except that a failed sync loses the data it should
         * have made durable.
         */
        IO_ERROR("Input/output error"),
        /** The disk is full. A write or an allocation completes only halfway. */
        NO_SPACE("No space left on device");

        private final String message;

        Kind(String message) {
            this.message = message;
        }

        IOException exception(String name) {
            return new IOException(name + ": " + message);
        }
    }

    private static final class Rule {

        final Set<FileOperation> operations;
        final Pattern names;
        final long nth;
        final boolean forEver;
        final Kind kind;
        long seen;

        Rule(Set<FileOperation> operations, Pattern names, long nth, boolean forEver, Kind kind) {
            this.operations = Set.copyOf(operations);
            this.names = names;
            this.nth = nth;
            this.forEver = forEver;
            this.kind = kind;
        }

        boolean hits(FileOperation operation, String name) {
            if (!operations.contains(operation) || !names.matcher(name).matches()) {
                return false;
            }
            seen++;
            return forEver ? seen >= nth : seen == nth;
        }
    }

    private final List<Rule> rules = new ArrayList<>();
    private long injected;

    Faults() {}

    /**
     * Fails the n-th matching call from now.
     *
     * @param operations the kinds of call to match
     * @param names a regular expression for the entire file name; calls on a directory use "."
     * @param nth 1 for the next matching call
     */
    public synchronized void failOnce(
            Set<FileOperation> operations, String names, long nth, Kind kind) {
        rules.add(new Rule(operations, Pattern.compile(names), nth, false, kind));
    }

    /** Makes the n-th call and every later one fail; see {@link #failOnce}. */
    public synchronized void failFrom(
            Set<FileOperation> operations, String names, long nth, Kind kind) {
        rules.add(new Rule(operations, Pattern.compile(names), nth, true, kind));
    }

    /** Removes all rules. Data that was already lost is not restored. */
    public synchronized void clear() {
        rules.clear();
    }

    /** Returns the number of failures injected. */
    public synchronized long injected() {
        return injected;
    }

    /** Counts a call and returns the failure to inject, or null. */
    synchronized @Nullable Kind next(FileOperation operation, String name) {
        Kind kind = null;
        for (Rule rule : rules) {
            if (rule.hits(operation, name) && kind == null) {
                kind = rule.kind;
            }
        }
        if (kind != null) {
            injected++;
        }
        return kind;
    }
}
