package dev.logkv.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A server with an ACL file. The default connection is the unrestricted default user's. */
abstract class AclServer {
    static final String NO_KEY =
            "-NOPERM this user has no permissions to access one of the keys used as arguments";
    static final String NO_CHANNEL = NO_KEY.replace("keys", "channels");
    static final String NO_BUCKET = NO_KEY.replace("keys", "buckets");

    private static final String DEFAULT = "user default on nopass ~* bucket~* &* +@all\n";

    @RegisterExtension final TestServer server = new TestServer();

    @TempDir Path directory;

    @BeforeEach
    void startWithAFile() {
        Path file = AclFiles.write(directory, DEFAULT);
        server.restart(options -> options.aclFile(file));
    }

    /** Replaces all users but the default one. */
    void load(String users) {
        AclFiles.write(directory, DEFAULT + users);
        server.expect("ACL LOAD", "+OK");
    }

    /** Defines the user {@code u} as the only other one, and returns a connection of it. */
    RespClient user(String rules) {
        load("user u on #(pw) " + rules);
        return login("u");
    }

    RespClient login(String user) {
        RespClient client = server.connect();
        assertThat(client.call("AUTH", user, "pw")).isEqualTo("+OK");
        return client;
    }

    static String noCommand(String name) {
        return "-NOPERM this user has no permissions to run the '" + name + "' command";
    }
}
