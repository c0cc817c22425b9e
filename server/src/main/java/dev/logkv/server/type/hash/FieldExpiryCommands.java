package dev.logkv.server.type.hash;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;
import static dev.logkv.server.command.Permission.WRITE;
import static dev.logkv.server.keyspace.Item.NO_DEADLINE;
import static dev.logkv.server.type.hash.HashCommands.hash;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Rows;
import dev.logkv.server.type.TimeForm;
import java.util.List;

/** The commands on the deadlines of a hash's fields, with the replies of Redis 8. */
final class FieldExpiryCommands {
    private static final String FIELDS = "FIELDS numfields field [field ...]";

    // The replies for one field.
    private static final int ABSENT = -2;
    private static final int PERSISTENT = -1;
    private static final int UNCHANGED = 0;
    private static final int CHANGED = 1;
    private static final int DELETED = 2;

    /** A deadline that has always passed, so that setting it deletes a field. */
    private static final long PAST = 0;

    private FieldExpiryCommands() {}

    static void declare(Rows group) {
        declare(group, TimeForm.EX, "hexpire", "seconds", "httl");
        declare(group, TimeForm.PX, "hpexpire", "milliseconds", "hpttl");
        declare(group, TimeForm.EXAT, "hexpireat", "unix-time-seconds", "hexpiretime");
        declare(group, TimeForm.PXAT, "hpexpireat", "unix-time-milliseconds", "hpexpiretime");
        group.write("hpersist", -5, "key " + FIELDS)
                .key(WRITE)
                .ordinary(FAST)
                .runs(FieldExpiryCommands::hpersist);
        group.write("hgetdel", -5, "key " + FIELDS)
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(call ->
                        getAndExpire(call, hash(call), FieldArguments.fieldsOnly(call), PAST));
        group.write("hgetex", -5, "key [" + TimeForm.SYNTAX + " | PERSIST] " + FIELDS)
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(FieldExpiryCommands::hgetex);
        String pairs = "FIELDS numfields field value [field value ...]";
        group.grow("hsetex", -6, "key [FNX | FXX] [" + TimeForm.SYNTAX + " | KEEPTTL] " + pairs)
                .key(WRITE)
                .ordinary(FAST)
                .runs(FieldExpiryCommands::hsetex);
    }

    private static void declare(
            Rows group, TimeForm form, String setter, String time, String getter) {
        group.write(setter, -6, "key " + time + " [NX | XX | GT | LT] " + FIELDS)
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> expire(call, form));
        group.read(getter, -5, "key " + FIELDS)
                .key(READ)
                .ordinary(FAST)
                .runs(call -> report(call, form));
    }

    private static void expire(Call call, TimeForm form) {
        HashValue hash = hash(call);
        FieldArguments arguments = FieldArguments.ofExpire(call, form);
        long deadline = arguments.deadline();
        boolean changed = false;
        call.reply().array(arguments.block().size());
        for (byte[] field : arguments.block()) {
            if (!hash.contains(field)) {
                call.reply().integer(ABSENT);
            } else if (!allows(arguments.condition(), hash.deadline(field), deadline)) {
                call.reply().integer(UNCHANGED);
            } else {
                hash.setDeadline(field, deadline);
                changed = true;
                call.reply().integer(deadline <= call.now() ? DELETED : CHANGED);
            }
        }
        if (changed) {
            hash.item().save(eventOf(call, deadline));
        }
    }

    private static boolean allows(String condition, long old, long deadline) {
        return switch (condition) {
            case "NX" -> old == NO_DEADLINE;
            case "XX" -> old != NO_DEADLINE;
            case "GT" -> old != NO_DEADLINE && deadline > old;
            case "LT" -> old == NO_DEADLINE || deadline < old;
            default -> true;
        };
    }

    private static void report(Call call, TimeForm form) {
        HashValue hash = hash(call);
        List<byte[]> fields = FieldArguments.fieldsOnly(call);
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            long deadline = deadlineOrReply(hash, field);
            call.reply()
                    .integer(deadline < 0 ? deadline : form.expressRoundedUp(deadline, call.now()));
        }
    }

    private static void hpersist(Call call) {
        HashValue hash = hash(call);
        List<byte[]> fields = FieldArguments.fieldsOnly(call);
        boolean changed = false;
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            long deadline = deadlineOrReply(hash, field);
            if (deadline >= 0) {
                hash.setDeadline(field, NO_DEADLINE);
                changed = true;
            }
            call.reply().integer(deadline < 0 ? deadline : CHANGED);
        }
        if (changed) {
            hash.item().save("hpersist");
        }
    }

    /** Returns a field's deadline, or the negative reply that says why it has none. */
    private static long deadlineOrReply(HashValue hash, byte[] field) {
        if (!hash.contains(field)) {
            return ABSENT;
        }
        long deadline = hash.deadline(field);
        return deadline == NO_DEADLINE ? PERSISTENT : deadline;
    }

    private static void hgetex(Call call) {
        HashValue hash = hash(call);
        FieldArguments arguments = FieldArguments.ofGet(call);
        if (arguments.hasTimeOption()) {
            getAndExpire(call, hash, arguments.block(), arguments.deadline());
        } else {
            call.reply().array(arguments.block().size());
            arguments.block().forEach(field -> call.reply().bulk(hash.get(field)));
        }
    }

    private static void getAndExpire(
            Call call, HashValue hash, List<byte[]> fields, long deadline) {
        boolean changed = false;
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            byte[] value = hash.get(field);
            call.reply().bulk(value);
            if (value != null && (deadline != NO_DEADLINE || hash.deadline(field) != NO_DEADLINE)) {
                hash.setDeadline(field, deadline);
                changed = true;
            }
        }
        if (changed) {
            hash.item().save(eventOf(call, deadline));
        }
    }

    private static void hsetex(Call call) {
        FieldArguments arguments = FieldArguments.ofSet(call);
        List<byte[]> pairs = arguments.block();
        HashValue hash = hash(call);
        for (int i = 0; i < pairs.size() && !arguments.condition().isEmpty(); i += 2) {
            if (hash.contains(pairs.get(i)) != arguments.condition().equals("FXX")) {
                call.reply().integer(UNCHANGED);
                return;
            }
        }
        for (int i = 0; i < pairs.size(); i += 2) {
            if (arguments.hasTimeOption()) {
                hash.putKeepingDeadline(pairs.get(i), pairs.get(i + 1));
            } else {
                hash.put(pairs.get(i), pairs.get(i + 1));
            }
        }
        hash.item().save("hset");
        if (arguments.deadline() != NO_DEADLINE) {
            for (int i = 0; i < pairs.size(); i += 2) {
                hash.setDeadline(pairs.get(i), arguments.deadline());
            }
            hash.item().save(eventOf(call, arguments.deadline()));
        }
        call.reply().integer(CHANGED);
    }

    private static String eventOf(Call call, long deadline) {
        return deadline == NO_DEADLINE ? "hpersist" : deadline <= call.now() ? "hdel" : "hexpire";
    }
}
