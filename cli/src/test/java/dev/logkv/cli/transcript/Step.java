package dev.logkv.cli.transcript;

import java.util.List;

/** One command of a {@link Transcript}. File contents and input have one character per byte. */
sealed interface Step {

    /** {@code # TEXT}: a comment, or an empty line. */
    record Comment(String line) implements Step {}

    /** {@code $ cat > NAME}: writes a file. */
    record Write(String name, String content) implements Step {}

    /** {@code $ open BUCKET KEYS VALUES}: opens a bucket of {@code db} with {@link Codecs}. */
    record Open(String bucket, String keys, String values) implements Step {}

    /** {@code $ ls}: lists the files, which shows whether a store was created. */
    record Ls() implements Step {}

    /** {@code $ logkv ARGUMENT...}: runs the command. */
    record Run(List<String> arguments, String input) implements Step {}
}
