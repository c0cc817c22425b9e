package dev.logkv.server.measure;

/** Why a request is held up. Never rename: the name in lower case is a label in the metrics. */
public enum Delay {
    EVENT_LOOP("a blocked event loop"),
    COMMAND("a slow command, transaction or script"),
    QUEUE("earlier requests"),
    COMMIT("a slow commit (fsync or replication)"),
    STALL("a write stall"),
    DISK("disk reads"),
    RANK_TREE("the build of a rank tree"),
    LARGE_REPLY("a large reply"),
    MEMORY("a lack of memory for requests or replies"),
    LEADER("an election or a follower's catch-up"),
    PAUSE("CLIENT PAUSE");

    /** The cause in words, for the status page. */
    public final String text;

    Delay(String text) {
        this.text = text;
    }
}
