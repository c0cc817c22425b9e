package dev.logkv.tests.typed;

import dev.logkv.Codec;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.TypedBucket;
import dev.logkv.TypedEntry;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The records and indexes that these tests share. */
final class Users {

    record User(@Nullable String email, String city, int age, Set<String> tags) {}

    record Place(String city, int age) {}

    static final KeyCodec<Integer> KEYS = KeyCodec.ofInt();
    static final Codec<User> VALUES = Codec.ofRecord(MethodHandles.lookup(), User.class);

    static final Index<User, String> BY_EMAIL =
            Index.of("email", KeyCodec.ofString(), User::email).unique();
    static final Index<User, String> BY_TAG = Index.ofMany("tag", KeyCodec.ofString(), User::tags);
    static final Index<User, Place> BY_PLACE =
            Index.of(
                    "place",
                    KeyCodec.ofRecord(MethodHandles.lookup(), Place.class),
                    user -> new Place(user.city(), user.age()));

    static final List<Index<User, ?>> ALL = List.of(BY_EMAIL, BY_TAG, BY_PLACE);

    private Users() {}

    static Options.Builder small() {
        return Options.builder().segmentBytes(256 << 10);
    }

    static TypedBucket<Integer, User> open(LogKV db, List<Index<User, ?>> indexes) {
        return db.bucket("users", KEYS, VALUES, indexes);
    }

    static User user(@Nullable String email, String... tags) {
        return new User(email, "Oslo", 30, Set.of(tags));
    }

    /** Returns the users with keys from 0, whose addresses are "u" and the key. */
    static Stream<TypedEntry<Integer, User>> numbered(int count) {
        return IntStream.range(0, count).mapToObj(key -> new TypedEntry<>(key, user("u" + key)));
    }
}
