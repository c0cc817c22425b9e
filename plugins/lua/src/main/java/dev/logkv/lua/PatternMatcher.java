package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * Matches a Lua 5.1 pattern by backtracking (Lua reference manual, section 5.4.1). Unlike Lua's own
 * matcher, it can be aborted, and its recursion is bounded.
 */
final class PatternMatcher {
    private static final int CAPTURES_MAX = 32;
    private static final long NO_MATCH = -1;

    // Special values for a capture's end in bounds: the capture is not closed yet, or it is a
    // position capture, "()".
    private static final long UNFINISHED = -1;
    private static final long POSITION = -2;

    private final Stack lua;
    private final MemorySegment subject;
    private final MemorySegment literal;
    private final PatternText pattern;
    private final boolean isAnchored;

    /** The start and end of each capture. */
    private long[] bounds = {};

    private int captureCount;
    private long start;
    private long end;

    /**
     * Creates a matcher.
     *
     * @param mayAnchor whether a leading {@code ^} is an anchor
     */
    PatternMatcher(Stack lua, MemorySegment subject, MemorySegment pattern, boolean mayAnchor) {
        this.lua = lua;
        this.subject = subject;
        literal = pattern;
        this.pattern = new PatternText(pattern);
        isAnchored = mayAnchor && this.pattern.at(0) == '^';
    }

    boolean isAnchored() {
        return isAnchored;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    /** Returns where to search for the next match, so that an empty one is not repeated. */
    long resumePosition() {
        return Math.max(end, start + 1);
    }

    MemorySegment matched() {
        return subject.asSlice(start, end - start);
    }

    boolean find(long from) {
        for (start = from; start <= subject.byteSize(); start++) {
            captureCount = 0;
            end = match(start, isAnchored ? 1 : 0, 0);
            if (end != NO_MATCH || isAnchored) {
                return end != NO_MATCH;
            }
        }
        return false;
    }

    /** Searches for the pattern as a literal string, treating no character as special. */
    boolean findPlain(long from) {
        long length = literal.byteSize();
        for (start = from; start + length <= subject.byteSize(); start++) {
            end = start + length;
            if (length == 0 || (at(start) == pattern.at(0) && occurs(literal, start))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Pushes all captures, and returns the number of values pushed.
     *
     * @param orMatch whether to push the whole match if the pattern has no captures
     */
    int pushCaptures(boolean orMatch) {
        int count = captureCount == 0 && orMatch ? 1 : captureCount;
        if (!lua.reserve(count + 1)) {
            throw new LuaError("stack overflow (too many captures)");
        }
        for (int i = 0; i < count; i++) {
            pushCapture(i);
        }
        return count;
    }

    /** Pushes a capture. If the pattern has no captures, index 0 stands for the whole match. */
    void pushCapture(int index) {
        if (index >= captureCount) {
            if (index > 0) {
                throw new LuaError("invalid capture index");
            }
            lua.push(matched());
        } else if (bounds[2 * index + 1] == UNFINISHED) {
            throw new LuaError("unfinished capture");
        } else if (bounds[2 * index + 1] == POSITION) {
            lua.push((double) (bounds[2 * index] + 1));
        } else {
            lua.push(capture(index));
        }
    }

    /**
     * Matches the pattern from offset {@code p} against the subject from offset {@code s}. Returns
     * the subject offset at which the match ends, or {@link #NO_MATCH}.
     */
    private long match(long s, long p, int depth) {
        if (depth > Stack.DEPTH_MAX) {
            throw new LuaError("pattern too complex");
        }
        while (s != NO_MATCH) {
            lua.guard().check();
            int c = pattern.at(p);
            int following = pattern.at(p + 1);
            if (c == 0) {
                return s;
            } else if (c == '(') {
                return following == ')'
                        ? open(s, p + 2, POSITION, depth)
                        : open(s, p + 1, UNFINISHED, depth);
            } else if (c == ')') {
                return close(s, p + 1, depth);
            } else if (c == '$' && following == 0) {
                return s == subject.byteSize() ? s : NO_MATCH;
            } else if (c == '%' && following == 'b') {
                s = balanced(s, p + 2);
                p += 4;
            } else if (c == '%' && following == 'f') {
                s = isFrontier(s, p + 2) ? s : NO_MATCH;
                p = pattern.classEnd(p + 2);
            } else if (c == '%' && following >= '0' && following <= '9') {
                s = backReference(s, following - '1');
                p += 2;
            } else {
                long next = pattern.classEnd(p);
                int quantifier = pattern.at(next);
                if (quantifier == '-') {
                    return shortest(s, p, next, depth + 1);
                } else if (quantifier == '*' || quantifier == '+' || quantifier == '?') {
                    return longest(s, p, next, depth + 1);
                }
                s = accepts(s, p, next) ? s + 1 : NO_MATCH;
                p = next;
            }
        }
        return NO_MATCH;
    }

    private long longest(long s, long p, long quantifier, int depth) {
        long countMax = pattern.at(quantifier) == '?' ? 1 : Long.MAX_VALUE;
        long countMin = pattern.at(quantifier) == '+' ? 1 : 0;
        long count = 0;
        while (count < countMax && accepts(s + count, p, quantifier)) {
            count++;
        }
        long result = NO_MATCH;
        for (; count >= countMin && result == NO_MATCH; count--) {
            result = match(s + count, quantifier + 1, depth);
        }
        return result;
    }

    private long shortest(long s, long p, long quantifier, int depth) {
        long result = match(s, quantifier + 1, depth);
        while (result == NO_MATCH && accepts(s, p, quantifier)) {
            result = match(++s, quantifier + 1, depth);
        }
        return result;
    }

    private long open(long s, long p, long kind, int depth) {
        if (captureCount == CAPTURES_MAX) {
            throw new LuaError("too many captures");
        } else if (bounds.length == 2 * captureCount) {
            bounds = Arrays.copyOf(bounds, 2 * bounds.length + 4);
        }
        bounds[2 * captureCount] = s;
        bounds[2 * captureCount++ + 1] = kind;
        long result = match(s, p, depth + 1);
        captureCount -= result == NO_MATCH ? 1 : 0;
        return result;
    }

    private long close(long s, long p, int depth) {
        for (int slot = 2 * captureCount - 1; slot > 0; slot -= 2) {
            if (bounds[slot] == UNFINISHED) {
                bounds[slot] = s;
                long result = match(s, p, depth + 1);
                bounds[slot] = result == NO_MATCH ? UNFINISHED : s;
                return result;
            }
        }
        throw new LuaError("invalid pattern capture");
    }

    private long balanced(long s, long p) {
        int opening = pattern.at(p);
        int closing = pattern.at(p + 1);
        if (opening == 0 || closing == 0) {
            throw new LuaError("unbalanced pattern");
        } else if (at(s) != opening) {
            return NO_MATCH;
        }
        for (long level = 1; ++s < subject.byteSize(); ) {
            level += at(s) == closing ? -1 : at(s) == opening ? 1 : 0;
            if (level == 0) {
                return s + 1;
            }
        }
        return NO_MATCH;
    }

    @SuppressWarnings("OrphanedFormatString") // %f is part of a Lua pattern
    private boolean isFrontier(long s, long p) {
        if (pattern.at(p) != '[') {
            throw new LuaError("missing '[' after '%f' in pattern");
        }
        long next = pattern.classEnd(p);
        return !pattern.accepts(at(s - 1), p, next) && pattern.accepts(at(s), p, next);
    }

    private long backReference(long s, int index) {
        if (index < 0 || index >= captureCount || bounds[2 * index + 1] == UNFINISHED) {
            throw new LuaError("invalid capture index");
        }
        return bounds[2 * index + 1] != POSITION && occurs(capture(index), s)
                ? s + capture(index).byteSize()
                : NO_MATCH;
    }

    private boolean accepts(long s, long p, long classEnd) {
        lua.guard().check();
        return s < subject.byteSize() && pattern.accepts(at(s), p, classEnd);
    }

    private boolean occurs(MemorySegment text, long s) {
        lua.guard().check();
        long length = text.byteSize();
        return length <= subject.byteSize() - s
                && MemorySegment.mismatch(subject, s, s + length, text, 0, length) < 0;
    }

    private MemorySegment capture(int index) {
        return subject.asSlice(bounds[2 * index], bounds[2 * index + 1] - bounds[2 * index]);
    }

    /** Returns a byte of the subject, or 0 outside it. */
    private int at(long s) {
        return s >= 0 && s < subject.byteSize() ? subject.get(JAVA_BYTE, s) & 0xff : 0;
    }
}
