package dev.logkv.server.node;

import org.jspecify.annotations.Nullable;

/**
 * The setting {@code notify-keyspace-events}: which events are published, and on which channels.
 */
public record NotificationClasses(String letters) {
    public static final NotificationClasses NONE = new NotificationClasses("");

    /** The classes that {@code A} stands for. */
    private static final String ALL = "g$lshzxetd";

    /** All letters, in the order in which Redis reports them. */
    private static final String ORDER = ALL + "nKEm";

    /** Parses the setting. Returns null if it has an unknown letter. */
    public static @Nullable NotificationClasses parse(String setting) {
        String expanded = setting.replace("A", ALL);
        if (!expanded.chars().allMatch(letter -> ORDER.indexOf(letter) >= 0)) {
            return null;
        }
        var letters = new StringBuilder();
        ORDER.chars()
                .filter(letter -> expanded.indexOf(letter) >= 0)
                .forEach(letters::appendCodePoint);
        return new NotificationClasses(letters.toString());
    }

    /** Returns the setting as {@code CONFIG GET} reports it. */
    public String setting() {
        return letters.replace(ALL, "A");
    }

    public boolean has(char letter) {
        return letters.indexOf(letter) >= 0;
    }
}
