package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The vectors of the search benchmarks. */
final class Embeddings {
    private static final int CLUSTERS = 2000;

    private Embeddings() {}

    static float[] random(int seed, int dimensions) {
        var random = new SplittableRandom(seed);
        float[] vector = new float[dimensions];
        for (int i = 0; i < dimensions; i++) {
            vector[i] = random.nextFloat(-1, 1);
        }
        return vector;
    }

    /** Returns a noisy point around one of {@value #CLUSTERS} centers. */
    static float[] clustered(int number, int dimensions) {
        float[] vector = random(CLUSTERS + number, dimensions);
        float[] center = random(number % CLUSTERS, dimensions);
        for (int i = 0; i < dimensions; i++) {
            vector[i] += center[i];
        }
        return vector;
    }

    /** Reads a file of little-endian floats. */
    static List<float[]> read(Path file, int dimensions) throws IOException {
        FloatBuffer numbers =
                ByteBuffer.wrap(Files.readAllBytes(file))
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .asFloatBuffer();
        var vectors = new ArrayList<float[]>();
        while (numbers.remaining() >= dimensions) {
            vectors.add(new float[dimensions]);
            numbers.get(vectors.getLast());
        }
        return vectors;
    }

    /** Returns a vector as an argument of a command. */
    static String blob(float[] vector) {
        ByteBuffer bytes =
                ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(vector);
        return new String(bytes.array(), StandardCharsets.ISO_8859_1);
    }
}
