package dev.logkv.server.executor;

import dev.logkv.server.keyspace.Names;
import java.security.MessageDigest;

/** A password that is compared in constant time. Only its digest is kept. Thread-safe. */
public final class Password {
    private final byte[] digest;

    public Password(byte[] password) {
        digest = Names.sha256(password);
    }

    public boolean matches(byte[] attempt) {
        return MessageDigest.isEqual(digest, Names.sha256(attempt));
    }
}
