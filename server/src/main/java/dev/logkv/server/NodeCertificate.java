package dev.logkv.server;

import dev.logkv.server.spi.NodeSettings.Credentials;
import dev.logkv.server.spi.Topology;
import io.netty.util.NetUtil;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateParsingException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds mistakes in a node's cluster certificate that only other nodes would notice. A node with
 * such a certificate could still join, because it acts as the TLS client then, but no other member
 * could connect to it afterwards.
 */
final class NodeCertificate {
    // The types of alternative names, and the extended key usages, of RFC 5280.
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final List<String> SERVER_AND_CLIENT =
            List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

    private NodeCertificate() {}

    /**
     * Checks that a certificate covers a host name or IP address, and allows both server and client
     * authentication.
     *
     * @throws IllegalArgumentException if other nodes would refuse it
     */
    static void check(X509Certificate certificate, String host) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            if (usages != null
                    && !usages.contains(ANY_USAGE)
                    && !usages.containsAll(SERVER_AND_CLIENT)) {
                throw new IllegalArgumentException(
                        "the cluster certificate needs the extended key usages serverAuth and clientAuth");
            }
            checkHost(certificate, host);
        } catch (CertificateParsingException e) {
            throw new IllegalArgumentException(
                    "the cluster certificate is malformed: " + e.getMessage(), e);
        }
    }

    /**
     * Checks a renewed certificate: it must cover the host that the cluster has recorded for this
     * node, and must chain to the cluster's CA certificates if the current one does. Open
     * connections keep working, so a mistake would otherwise go unnoticed until the next restart.
     */
    static void checkRenewed(Credentials current, Credentials renewed, Topology topology) {
        if (trustsItself(current) && !trustsItself(renewed)) {
            throw new IllegalArgumentException(
                    "the new cluster certificate has no valid chain to the cluster's CA certificates");
        }
        Topology.Member self = topology.member(topology.self());
        if (self != null) {
            check(renewed.chain().getFirst(), self.address().host());
        }
    }

    static boolean trustsItself(Credentials credentials) {
        var leaf = new X509CertSelector();
        leaf.setCertificate(credentials.chain().getFirst());
        Set<TrustAnchor> anchors =
                credentials.authorities().stream()
                        .map(authority -> new TrustAnchor(authority, null))
                        .collect(Collectors.toSet());
        try {
            var parameters = new PKIXBuilderParameters(anchors, leaf);
            parameters.setRevocationEnabled(false);
            parameters.addCertStore(
                    CertStore.getInstance(
                            "Collection", new CollectionCertStoreParameters(credentials.chain())));
            CertPathBuilder.getInstance("PKIX").build(parameters);
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private static void checkHost(X509Certificate certificate, String host)
            throws CertificateParsingException {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        List<String> names = names(certificate, address == null ? DNS_NAME : IP_ADDRESS);
        // Accept a certificate without DNS names. The TLS handshake then checks its common name
        // instead.
        boolean isNamed =
                address == null
                        ? names.isEmpty() || names.stream().anyMatch(name -> matches(name, host))
                        : names.stream()
                                .map(NetUtil::createByteArrayFromIpAddressString)
                                .anyMatch(name -> Arrays.equals(name, address));
        if (!isNamed) {
            throw new IllegalArgumentException(
                    "the cluster certificate does not name the node's host %s; it needs the subjectAltName %s:%s"
                            .formatted(host, address == null ? "DNS" : "IP", host));
        }
    }

    private static List<String> names(X509Certificate certificate, int type)
            throws CertificateParsingException {
        return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(name -> name.getFirst().equals(type))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
    }

    /** Returns whether a certificate's DNS name, which may have a wildcard, covers a host. */
    static boolean matches(String name, String host) {
        String pattern =
                Stream.of(name.split("\\*", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[^.]*"));
        return host.matches("(?i)" + pattern + "\\.?");
    }
}
