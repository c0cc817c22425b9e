package dev.logkv.tests.typed;

import dev.logkv.Index;
import dev.logkv.TypedEntry;
import dev.logkv.tests.typed.Users.User;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The users in a map, without any index: each query filters and sorts all of them. */
final class UserModel {

    private final TreeMap<Integer, TypedEntry<Integer, User>> entries = new TreeMap<>();

    UserModel copy() {
        var copy = new UserModel();
        copy.entries.putAll(entries);
        return copy;
    }

    void expire(Instant now) {
        entries.values().removeIf(entry -> entry.expiry() != null && !entry.expiry().isAfter(now));
    }

    @Nullable TypedEntry<Integer, User> entry(int key) {
        return entries.get(key);
    }

    List<TypedEntry<Integer, User>> all() {
        return List.copyOf(entries.values());
    }

    /** Stores an entry, unless another has its address. */
    boolean put(TypedEntry<Integer, User> entry) {
        String email = entry.value().email();
        for (TypedEntry<Integer, User> other : entries.values()) {
            if (email != null
                    && email.equals(other.value().email())
                    && !other.key().equals(entry.key())) {
                return false;
            }
        }
        entries.put(entry.key(), entry);
        return true;
    }

    void delete(int key) {
        entries.remove(key);
    }

    /** Returns a record for each of its index keys that matches, in the order of the index. */
    <I> List<TypedEntry<Integer, User>> query(
            Index<User, I> index, Comparator<I> order, Predicate<I> matches) {
        var found = new ArrayList<Map.Entry<I, TypedEntry<Integer, User>>>();
        for (TypedEntry<Integer, User> entry : entries.values()) {
            for (I key : index.keysOf(entry.value())) {
                if (matches.test(key)) {
                    found.add(Map.entry(key, entry));
                }
            }
        }
        found.sort(Map.Entry.comparingByKey(order));
        return found.stream().map(Map.Entry::getValue).toList();
    }
}
