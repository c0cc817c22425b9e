package dev.logkv.server.cost;

import java.util.List;

/**
 * The values on which the requests of one section of {@value Request#FILE} are counted.
 *
 * @param memoryBytes the heap size from which the server derives its limits
 * @param alone the values on which each request runs alone
 * @param pipelined the values on which each request runs in a short and in a long pipeline
 */
record Family(String name, long memoryBytes, List<Shape> alone, List<Pipelined> pipelined) {

    /**
     * The data of a pipeline.
     *
     * @param requests the length of the long pipeline
     * @param isOneKey whether the requests use successive members of one key. Otherwise each
     *     request has its own key
     */
    record Pipelined(Shape shape, int requests, boolean isOneKey) {}

    @Override
    public String toString() {
        return name;
    }
}
