package io.cairn.tls.endpoint;

import io.cairn.common.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Accepts only certificates valid for one of these hosts. */
record AllowedHosts(Set<String> hosts) implements StrictTrustPolicy.Rule {
    /** Subject alternative name types, as numbered in RFC 5280, section 4.2.1.6. */
    private static final int DNS_NAME = 2;

    private static final int IP_ADDRESS = 7;

    @Override
    public void check(X509Certificate[] chain) throws CertificateException {
        if (!allow(chain[0])) {
            throw new CertificateException(
                    "the certificate of " + chain[0].getSubjectX500Principal() + " is not valid for any allowed host");
        }
    }

    boolean allow(X509Certificate certificate) throws CertificateException {
        @Nullable Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names != null && names.stream().anyMatch(name -> hosts.stream().anyMatch(host -> isFor(name, host)));
    }

    private static boolean isFor(List<?> name, String host) {
        String text = String.valueOf(name.get(1));
        return name.get(0).equals(DNS_NAME) && isForName(text, host)
                || name.get(0).equals(IP_ADDRESS) && isForAddress(text, host);
    }

    /** Matches a DNS name. A wildcard matches the first label, as in RFC 6125, section 6.4.3. */
    private static boolean isForName(String name, String host) {
        int dot = host.indexOf('.');
        return name.equalsIgnoreCase(host)
                || name.startsWith("*.") && dot > 0 && name.substring(1).equalsIgnoreCase(host.substring(dot));
    }

    private static boolean isForAddress(String address, String host) {
        try {
            return HostPort.IP_LITERAL.matcher(host).matches()
                    && InetAddress.getByName(address).equals(InetAddress.getByName(host));
        } catch (UnknownHostException noAddress) {
            return false;
        }
    }
}
