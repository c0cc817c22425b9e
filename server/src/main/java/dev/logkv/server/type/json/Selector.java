package dev.logkv.server.type.json;

import java.util.List;
import java.util.function.Predicate;

/** One step of a {@link Path}. */
sealed interface Selector {

    /**
     * Passes the values that this step selects from a value to a visitor, in order, until it
     * returns true. Returns whether it has.
     */
    boolean anyMatch(Search search, Place parent, Predicate<Place> visitor);

    /** Returns whether the step has several names or indexes. */
    default boolean isList() {
        return (this instanceof Names(var names) && names.size() > 1)
                || (this instanceof Indexes(var indexes) && indexes.size() > 1)
                || (this instanceof Descendants(Selector step) && step.isList());
    }

    /** Members, by their quoted names. */
    record Names(List<byte[]> names) implements Selector {
        @Override
        public boolean anyMatch(Search search, Place parent, Predicate<Place> visitor) {
            for (byte[] name : names) {
                Place member = search.text().member(parent, name);
                if (member != null && visitor.test(member)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Elements. A negative index counts from the end. */
    record Indexes(List<Long> indexes) implements Selector {
        @Override
        public boolean anyMatch(Search search, Place parent, Predicate<Place> visitor) {
            JsonText text = search.text();
            if (text.kind(parent) != Kind.ARRAY) {
                return false;
            }
            long count = -1;

            for (long index : indexes) {
                count = index < 0 && count < 0 ? text.count(parent) : count;
                long wanted = index < 0 ? count + index : index;
                text.work().visit(0);
                if (wanted < 0) {
                    continue;
                }
                Place element = text.find(parent, wanted);
                if (element != null && visitor.test(element)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** The elements from one index to before another. A negative index counts from the end. */
    record Slice(long from, long to, long step) implements Selector {
        @Override
        public boolean anyMatch(Search search, Place parent, Predicate<Place> visitor) {
            JsonText text = search.text();
            if (text.kind(parent) != Kind.ARRAY) {
                return false;
            }
            long count = from < 0 || to < 0 ? text.count(parent) : 0;
            long first = from < 0 ? Math.max(0, count + from) : from;
            long end = to < 0 ? Math.max(0, count + to) : to;
            Place element = first < end ? text.find(parent, first) : null;
            for (long left = end - first - step; element != null; left -= step) {
                if (visitor.test(element)) {
                    return true;
                }
                element = left > 0 ? text.advance(element, step) : null;
            }
            return false;
        }
    }

    /** The children of an object or array that pass a test. */
    record Children(Filter filter) implements Selector {
        static final Children ALL = new Children(new Filter.All(List.of()));

        @Override
        public boolean anyMatch(Search search, Place parent, Predicate<Place> visitor) {
            JsonText text = search.text();
            for (Place child = text.first(parent); child != null; child = text.next(child)) {
                if (filter.accepts(search, child) && visitor.test(child)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Another step, applied to a value and then to its descendants, depth first. */
    record Descendants(Selector step) implements Selector {
        @Override
        public boolean anyMatch(Search search, Place parent, Predicate<Place> visitor) {
            JsonText text = search.text();
            if (!text.kind(parent).isContainer()) {
                return false;
            }
            text.index(parent);
            return step.anyMatch(search, parent, visitor)
                    || Children.ALL.anyMatch(
                            search, parent, child -> anyMatch(search, child, visitor));
        }
    }
}
