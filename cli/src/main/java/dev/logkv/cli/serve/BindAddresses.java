package dev.logkv.cli.serve;

import dev.logkv.cli.command.CommandFailure;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Parses the value of {@code --bind}, which has the syntax of Redis's {@code bind}. */
final class BindAddresses {

    private BindAddresses() {}

    /**
     * Returns the addresses, with loopback addresses last. An address that starts with a minus is
     * optional: it is omitted if this machine does not have it.
     */
    static List<InetAddress> parse(String text) {
        List<InetAddress> addresses = new ArrayList<>();
        for (String word : text.strip().split("[,\\s]+")) {
            boolean isOptional = word.startsWith("-");
            InetAddress address = resolve(isOptional ? word.substring(1) : word);
            if (!isOptional || exists(address)) {
                addresses.add(address);
            }
        }
        if (addresses.isEmpty()) {
            throw CommandFailure.usage("--bind '" + text + "' has no address of this machine");
        }
        addresses.sort(Comparator.comparing(InetAddress::isLoopbackAddress));
        return addresses;
    }

    private static InetAddress resolve(String name) {
        try {
            if (!name.isEmpty()) {
                return InetAddress.getAllByName(
                        name.equals("*") ? "0.0.0.0" : name.equals("::*") ? "::" : name)[0];
            }
        } catch (UnknownHostException _) {
            // reported below
        }
        throw CommandFailure.usage(
                "--bind '" + name + "' is neither an IP address nor a known host name");
    }

    /** Returns whether this machine has the address, by binding a socket that never listens. */
    private static boolean exists(InetAddress address) {
        try (SocketChannel probe =
                SocketChannel.open(
                        address instanceof Inet4Address
                                ? StandardProtocolFamily.INET
                                : StandardProtocolFamily.INET6)) {
            probe.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }
}
