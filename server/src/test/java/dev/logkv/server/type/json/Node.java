package dev.logkv.server.type.json;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A JSON value as a plain, mutable tree. Nodes are equal only if they are the same. */
final class Node {
    /** The text of a scalar, or the opening bracket of a container. */
    String text;

    /** The quoted name of a member; otherwise empty. */
    String name = "";

    final List<Node> children = new ArrayList<>();

    Node(String text) {
        this.text = text;
    }

    boolean isArray() {
        return text.equals("[");
    }

    boolean isObject() {
        return text.equals("{");
    }

    boolean isString() {
        return text.startsWith("\"");
    }

    boolean isNumber() {
        return text.matches("-?\\d.*");
    }

    Stream<Node> member(String quoted) {
        return children.stream().filter(child -> child.name.equals(quoted));
    }

    /** Returns this node and its descendants, depth first. */
    Stream<Node> descend() {
        return Stream.concat(Stream.of(this), children.stream().flatMap(Node::descend));
    }

    Node copyAs(String newName) {
        var copy = new Node(text);
        copy.name = newName;
        copy.become(this);
        return copy;
    }

    void become(Node other) {
        text = other.text;
        children.clear();
        other.children.forEach(child -> children.add(child.copyAs(child.name)));
    }

    /** Applies a merge patch, as in RFC 7396. */
    void merge(Node patch) {
        if (!patch.isObject()) {
            become(patch);
            return;
        }
        if (!isObject()) {
            become(new Node("{"));
        }
        for (Node change : patch.children) {
            if (change.text.equals("null")) {
                children.removeAll(member(change.name).toList());
                continue;
            }
            if (member(change.name).findAny().isEmpty()) {
                children.add(new Node("null").copyAs(change.name));
            }
            member(change.name).forEach(child -> child.merge(change));
        }
    }

    @Override
    public String toString() {
        return !isArray() && !isObject()
                ? text
                : children.stream()
                        .map(child -> (isObject() ? child.name + ":" : "") + child)
                        .collect(Collectors.joining(",", text, isArray() ? "]" : "}"));
    }
}
