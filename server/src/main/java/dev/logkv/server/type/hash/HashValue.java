package dev.logkv.server.type.hash;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.type.member.InlineMembers;
import dev.logkv.server.type.member.MemberTable;
import org.jspecify.annotations.Nullable;

/** A hash: a member table whose members are the fields. An inline one keeps insertion order. */
public final class HashValue extends MemberTable {

    /** Wraps a key that is a hash or absent. */
    public HashValue(Item item) {
        super(item, Type.HASH);
    }

    /** Returns the value of a field, which the caller must not modify, or null. */
    public byte @Nullable [] get(byte[] field) {
        return value(field);
    }

    /** Sets a field. Returns whether it is new. */
    boolean put(byte[] field, byte[] value) {
        long oldLength = valueLength(field);
        if (oldLength < 0) {
            insert(field, value);
        } else if (staysInline(0, value.length - oldLength)) {
            InlineMembers inline = inline();
            inline.find(field);
            item.setBody(inline.withValue(value));
        } else {
            link(Names.stored(field), value);
        }
        return oldLength < 0;
    }

    @Override
    protected int inlineOffset(byte[] field, byte[] value) {
        return item.body().length;
    }

    @Override
    protected void link(byte[] name, byte[] value) {
        members().put(name, value);
    }

    @Override
    protected boolean unlink(byte[] name) {
        return members().valueLength(name) >= 0;
    }
}
