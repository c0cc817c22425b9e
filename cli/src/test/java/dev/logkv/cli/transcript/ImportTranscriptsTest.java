package dev.logkv.cli.transcript;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.logkv.build.Effort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays the {@link Transcript}s of the import, each in an empty directory. {@code
 * -Dlogkv.transcripts.update=true} first rewrites their output.
 */
@Tag("text")
@Tag("slow")
@Tag("portable")
class ImportTranscriptsTest {

    @TempDir Path temp;

    @TestFactory
    List<DynamicTest> eachCase_printsItsTranscript() throws IOException {
        if (Boolean.getBoolean("logkv.transcripts.update")) {
            update();
        }
        var tests = new ArrayList<DynamicTest>();
        for (TranscriptFile file : TranscriptFile.allIn(TranscriptFile.IMPORT)) {
            for (String text : file.cases()) {
                String name = file.path().getFileName() + ": " + Transcript.parse(text).name();
                if (Effort.selects(name)) {
                    tests.add(
                            dynamicTest(
                                    name, () -> assertThat(replay(text)).as(name).isEqualTo(text)));
                }
            }
        }
        assertThat(tests).isNotEmpty();
        return tests;
    }

    private void update() throws IOException {
        for (TranscriptFile file : TranscriptFile.allIn(TranscriptFile.IMPORT)) {
            var updated = new StringBuilder(file.introduction());
            for (String text : file.cases()) {
                updated.append(replay(text));
            }
            Files.writeString(file.path(), updated);
        }
    }

    private String replay(String text) throws IOException {
        Path directory = Files.createTempDirectory(temp, "case");
        return new Replay(directory).run(Transcript.parse(text));
    }
}
