package io.cairn.tls.endpoint;

import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Extracts a certificate's common name. */
public final class CommonName {
    private CommonName() {}

    /** Returns the common name of the remote certificate; empty if there is no certificate or no common name. */
    public static String of(SSLSession session) {
        try {
            return of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException noCertificate) {
            return "";
        }
    }

    /**
     * Returns the certificate's common name, or an empty string. If there are several, returns the last one, as Go
     * does.
     */
    static String of(X509Certificate certificate) {
        String last = "";
        try {
            // The loop visits the subject's components in the certificate's order. The string lists them in reverse.
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                Attribute name = part.toAttributes().get("CN");
                last = name == null ? last : String.valueOf(name.get(name.size() - 1));
            }
            return last;
        } catch (InvalidNameException e) {
            return "";
        } catch (NamingException e) {
            throw new IllegalStateException(e);
        }
    }
}
