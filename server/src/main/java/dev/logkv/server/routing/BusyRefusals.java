package dev.logkv.server.routing;

import dev.logkv.server.connection.Client;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Extends a {@code BUSY} error to all requests that had arrived with the refused request, so that
 * no part of its pipeline runs after the script has ended. Confined to the event loop.
 */
final class BusyRefusals {
    /** The error for the requests that begin before an offset in the client's input. */
    private record Refusal(String error, long end) {}

    private final Map<Client, Refusal> byClient = new WeakHashMap<>();

    /** Refuses all requests that a client has sent so far. */
    void refuseReceived(Client client, String error) {
        byClient.put(client, new Refusal(error, client.input().turn().received()));
    }

    /** Returns the error for a client's most recently taken request, or null if it may run. */
    @Nullable String errorFor(Client client) {
        Refusal refusal = byClient.isEmpty() ? null : byClient.get(client);
        if (refusal != null && client.input().turn().takenFrom() >= refusal.end()) {
            byClient.remove(client);
            return null;
        }
        return refusal == null ? null : refusal.error();
    }
}
