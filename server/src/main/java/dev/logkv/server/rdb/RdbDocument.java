package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

/**
 * A JSON document, as the modules of Redis and Valkey save it. Only the module's fields have been
 * checked; {@link #text} decodes the content.
 */
public final class RdbDocument implements RdbValue {
    /** The name that {@code TYPE} reports. */
    public static final String TYPE = "ReJSON-RL";

    /** The module's type id, without the version in its last ten bits. */
    static final long MODULE_ID = 0x45e25238df912c00L;

    // The versions of the module's encoding.
    static final int TEXT_WITH_INDEX = 2;
    static final int TEXT = 3;
    static final int CBOR = 4;

    private final RdbInput fields;
    private final int version;

    /** Takes a cursor at the module's first field. */
    RdbDocument(RdbInput fields, int version) {
        this.fields = fields;
        this.version = version;
    }

    /**
     * Returns the document in UTF-8. The text may have white space, and may be invalid JSON.
     *
     * @throws RdbException if the encoding is malformed, or its version is unsupported
     */
    public byte[] text() {
        require(
                version >= TEXT_WITH_INDEX,
                "a document is in the format of RedisJSON 1; load and save it with RedisJSON 2 first");
        if (version > CBOR) {
            throw RdbException.unsupported(
                    "version " + version + " of the type " + TYPE + " is not supported");
        }
        RdbInput input = fields.fork();
        expect(input, Codes.FIELD_STRING);
        byte[] text = version == CBOR ? CborDecoder.toJson(input.nested()) : input.string();
        if (version == TEXT_WITH_INDEX) {
            skipIndex(input);
        }
        expect(input, Codes.FIELDS_END);
        return text;
    }

    /** Skips the optional reference to a search index: a flag, and two strings if it is set. */
    private static void skipIndex(RdbInput input) {
        expect(input, Codes.FIELD_UNSIGNED);
        for (int strings = input.length() == 0 ? 0 : 2; strings > 0; strings--) {
            expect(input, Codes.FIELD_STRING);
            ValueReader.skipString(input);
        }
    }

    private static void expect(RdbInput input, int tag) {
        require(input.next() == tag, "a JSON document has unexpected fields");
    }
}
