package dev.logkv.tests.cluster.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The sequential specification of a register or a queue. Lincheck instantiates and calls it. */
public final class KeyModel {
    private static final String NIL = "nil";

    private final List<String> queue = new ArrayList<>();
    private final Set<String> expiring = new HashSet<>();
    private String register = NIL;

    /** Applies a request and returns its reply. */
    public String apply(Request request) {
        String value = request.value();
        return switch (request.action()) {
            case PUSH -> {
                queue.add(value);
                yield ":" + queue.size();
            }
            case POP -> queue.isEmpty() ? NIL : List.of(request.key(), queue.removeFirst()) + "";
            case READ_QUEUE -> queue.toString();
            case PUT -> put(value);
            case PUT_EXPIRING -> {
                expiring.add(value);
                yield put(value);
            }
            case EXPIRE -> {
                replace(value, NIL);
                yield expiring.remove(value) ? "+OK" : "-not written yet";
            }
            case CAS -> replace(request.expected(), value) ? ":1" : ":0";
            case GET -> register;
            case APPEND, READ_LIST, LENGTH ->
                    throw new IllegalArgumentException(request.toString());
        };
    }

    /** Applies a request whose reply is not known. */
    public String applyUnseen(Request request) {
        apply(request);
        return "";
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyModel model && state().equals(model.state());
    }

    @Override
    public int hashCode() {
        return state().hashCode();
    }

    private List<Object> state() {
        return List.of(queue, expiring, register);
    }

    private String put(String value) {
        register = value;
        return "+OK";
    }

    private boolean replace(String expected, String value) {
        boolean matches = !register.equals(NIL) && register.equals(expected);
        if (matches) {
            register = value;
        }
        return matches;
    }
}
