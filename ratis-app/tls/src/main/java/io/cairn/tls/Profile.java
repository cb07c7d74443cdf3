package io.cairn.tls;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import javax.naming.ldap.Rdn;

/**
 * The contents of a certificate to issue.
 *
 * @param subject a distinguished name, such as {@code CN=root}
 * @param hosts the host names and IP addresses that the certificate is valid for
 * @param uses the certificate's permitted uses
 */
public record Profile(String subject, List<String> hosts, Set<Use> uses, Instant from, Instant until) {
    /** The subject for a client without a user name. A subject must not be empty when there are no hosts. */
    private static final String ANONYMOUS = "O=Cairn client";

    /** The time by which certificates are backdated, so that they are valid immediately despite clock skew. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

    /** The side of a connection that a certificate may authenticate. */
    public enum Use {
        SERVER,
        CLIENT
    }

    public Profile {
        hosts = List.copyOf(hosts);
        uses = Set.copyOf(uses);
    }

    /** Returns a profile that is valid for both server and client use, because peers connect to each other. */
    public static Profile ofPeer(String name, List<String> hosts, Duration validity) {
        return valid(commonName(name), hosts, Set.of(Use.SERVER, Use.CLIENT), validity);
    }

    /**
     * Returns a profile that is valid for client use only.
     *
     * @param user the client's identity if peers authenticate by certificate; empty for none
     */
    public static Profile ofClient(String user, Duration validity) {
        return valid(user.isEmpty() ? ANONYMOUS : commonName(user), List.of(), Set.of(Use.CLIENT), validity);
    }

    private static String commonName(String name) {
        return "CN=" + Rdn.escapeValue(name);
    }

    private static Profile valid(String subject, List<String> hosts, Set<Use> uses, Duration validity) {
        Instant now = Instant.now();
        return new Profile(subject, hosts, uses, now.minus(CLOCK_SKEW), now.plus(validity));
    }
}
