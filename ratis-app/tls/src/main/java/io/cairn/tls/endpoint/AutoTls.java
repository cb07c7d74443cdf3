package io.cairn.tls.endpoint;

import io.cairn.common.DurableFiles;
import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import io.cairn.tls.endpoint.TlsFiles.AllowedCertificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Generates a certificate for a client port that has none, and a CA that clients can trust. */
public final class AutoTls {
    private static final String OWNER_ONLY = "rw-------";
    private static final String WORLD_READABLE = "rw-r--r--";

    /** The validity period of a generated certificate, which equals etcd's default. */
    private static final Duration VALIDITY = Duration.ofDays(365);

    /** The remaining validity below which a certificate is regenerated at startup. */
    private static final Duration RENEW_BEFORE = Duration.ofDays(90);

    private static final Logger LOG = LoggerFactory.getLogger(AutoTls.class);

    private AutoTls() {}

    /**
     * Generates the files unless they exist, are intact and are not close to expiry.
     *
     * @param hosts the hosts that clients use to reach the port
     */
    public static void provide(TlsFiles files, List<String> hosts) throws IOException {
        if (isUsable(files, hosts)) {
            return;
        }
        Path directory =
                Files.createDirectories(files.certificate().toAbsolutePath().getParent());
        Authority authority = Authority.create("Cairn --auto-tls", VALIDITY);
        Issued port = authority.issue(Profile.ofPeer("cairn", hosts, VALIDITY));
        Path trusted = directory.resolve("ca.pem");
        write(trusted, Pem.text(List.of(authority.own().certificate())), WORLD_READABLE);
        write(files.key(), Pem.text(port.key()), OWNER_ONLY);
        write(files.certificate(), Pem.text(List.of(port.certificate())), WORLD_READABLE);
        LOG.info("generated a certificate for the client port; clients can trust {}", trusted);
    }

    private static boolean isUsable(TlsFiles files, List<String> hosts) {
        try {
            TlsFiles pair =
                    new TlsFiles(files.certificate(), files.key(), null, null, false, AllowedCertificates.ANY, true);
            X509Certificate own = Credentials.of(TlsContents.of(pair), AllowedCertificates.ANY, null)
                    .chain()
                    .get(0);
            for (String host : hosts) {
                new AllowedHosts(Set.of(host)).check(new X509Certificate[] {own});
            }
            return own.getNotAfter().toInstant().isAfter(Instant.now().plus(RENEW_BEFORE));
        } catch (IOException | CertificateException unusable) {
            return false;
        }
    }

    /**
     * Replaces the file atomically. If a power loss undoes the replacement, the files are checked again at the next
     * startup.
     */
    private static void write(Path file, String text, String permissions) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next);
        Files.createFile(next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(OWNER_ONLY)));
        DurableFiles.write(next, text.getBytes(StandardCharsets.UTF_8));
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString(permissions));
        DurableFiles.rename(next, file);
    }
}
