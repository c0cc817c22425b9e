package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Subject;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the JSON commands that have another effect on the target than on the source. A followed key
 * starts out equal, so if it differs after nothing but such commands, one of them is the cause. Not
 * thread-safe.
 */
final class JsonEffects {

    /** Bounds the memory. A command that differs is found on any of the keys. */
    private static final int KEYS_MAX = 10_000;

    private final RefusedCommands refused;

    /** For each key, the commands since its last comparison. */
    private final Map<KeyName, Set<String>> commands = new HashMap<>();

    JsonEffects(RefusedCommands refused) {
        this.refused = refused;
    }

    /** Notes a command that the target is given. */
    void add(KeyName key, Replicated command) {
        if (!command.name().startsWith(LoggedJson.PREFIX)) {
            forget(key);
        } else if (commands.containsKey(key) || commands.size() < KEYS_MAX) {
            commands.computeIfAbsent(key, _ -> new TreeSet<>()).add(command.name());
        }
    }

    /** Notes that a key was compared, or may differ for another reason. */
    void forget(KeyName key) {
        if (!commands.isEmpty()) {
            commands.remove(key);
        }
    }

    /** Reports the commands that may have made a key differ, unless an accepted one explains it. */
    void blame(KeyName key) {
        Set<String> suspects = commands.getOrDefault(key, Set.of());
        boolean isExplained = suspects.stream().anyMatch(refused::isAccepted);
        for (String command : suspects) {
            if (!isExplained || refused.isAccepted(command)) {
                String subject = Subject.key(key.database(), key.name()).toString();
                refused.add(
                        command,
                        new Refusal(
                                "after %s, %s differs from the source's"
                                        .formatted(String.join(" and ", suspects), subject)));
            }
        }
    }

    /** Notes that the target may have missed commands. */
    void forgetAll() {
        commands.clear();
    }
}
