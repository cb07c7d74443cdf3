package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.ExitCode;
import io.cairn.tls.Authority;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertCommandTest {
    @TempDir
    Path directory;

    private CommandLineRun cert(String... args) {
        String[] all = new String[args.length + 2];
        all[0] = "cert";
        System.arraycopy(args, 0, all, 1, args.length);
        all[args.length + 1] = "--dir=" + directory;
        return CommandLineRun.of(all);
    }

    private X509Certificate certificate(String name) throws IOException {
        return Pem.certificates(Files.readAllBytes(directory.resolve(name))).get(0);
    }

    @Test
    void shouldCreateACaThatIssuesCertificates() throws Exception {
        assertEquals(ExitCode.OK, cert("ca").exitCode());
        assertEquals(
                ExitCode.OK, cert("peer", "n1", "--hosts=127.0.0.1,localhost").exitCode());
        assertEquals(ExitCode.OK, cert("client", "--for-user=root").exitCode());
        X509Certificate authority = certificate("ca.pem");
        certificate("n1.pem").verify(authority.getPublicKey());
        assertEquals(2, certificate("n1.pem").getSubjectAlternativeNames().size());
        X509Certificate client = certificate("client.pem");
        client.verify(authority.getPublicKey());
        assertEquals("CN=root", client.getSubjectX500Principal().getName());
        for (String key : new String[] {"ca.key", "n1.key", "client.key"}) {
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(key))),
                    key);
        }
    }

    @Test
    void shouldRenewACertificate() throws Exception {
        assertEquals(ExitCode.OK, cert("ca").exitCode());
        assertEquals(ExitCode.OK, cert("client", "--for-user=root").exitCode());
        X509Certificate authority = certificate("ca.pem");
        X509Certificate client = certificate("client.pem");
        assertEquals(ExitCode.OK, cert("client", "--for-user=root").exitCode());
        assertFalse(client.equals(certificate("client.pem")), "a renewed one is another one");
        assertEquals(authority, certificate("ca.pem"));
    }

    @Test
    void shouldNotReplaceACertificateWithOneOfAnotherKindOrUser() throws Exception {
        cert("ca");
        cert("peer", "n1", "--hosts=localhost");
        cert("client", "app", "--for-user=app");
        for (String name : new String[] {"n1", "app"}) {
            X509Certificate before = certificate(name + ".pem");
            assertEquals(ExitCode.ERROR, cert("client", name).exitCode());
            assertEquals(before, certificate(name + ".pem"));
        }
    }

    @Test
    void shouldNotReplaceACa() throws Exception {
        assertEquals(ExitCode.OK, cert("ca").exitCode());
        X509Certificate authority = certificate("ca.pem");
        CommandLineRun again = cert("ca");
        assertEquals(ExitCode.ERROR, again.exitCode());
        assertTrue(again.err().contains("already exists"), again.err());
        assertEquals(authority, certificate("ca.pem"));
    }

    @Test
    void shouldSignAsTheCaThatOwnsTheKeyWhileTheOldOneIsStillTrusted() throws Exception {
        X509Certificate old = Authority.create("old", Duration.ofDays(1)).own().certificate();
        assertEquals(ExitCode.OK, cert("ca").exitCode());
        X509Certificate next = certificate("ca.pem");
        for (List<X509Certificate> both : List.of(List.of(old, next), List.of(next, old))) {
            Files.writeString(directory.resolve("ca.pem"), Pem.text(both));
            assertEquals(ExitCode.OK, cert("peer", "--hosts=localhost").exitCode());
            assertEquals(next.getSubjectX500Principal(), certificate("peer.pem").getIssuerX500Principal());
            certificate("peer.pem").verify(next.getPublicKey());
        }
    }

    @Test
    void shouldSignNothingWithTheKeyOfAnotherCa() throws Exception {
        assertEquals(ExitCode.OK, cert("ca").exitCode());
        assertEquals(ExitCode.OK, cert("client").exitCode());
        X509Certificate client = certificate("client.pem");
        Authority other = Authority.create("other", Duration.ofDays(1));
        Files.writeString(directory.resolve("ca.key"), Pem.text(other.own().key()));
        for (CommandLineRun run : List.of(cert("client"), cert("revoke", "client"))) {
            assertEquals(ExitCode.ERROR, run.exitCode());
            assertTrue(run.err().contains("ca.key: the private key matches none of the certificates"), run.err());
        }
        assertEquals(client, certificate("client.pem"));
        assertFalse(Files.exists(directory.resolve("crl.pem")));
    }

    @Test
    void shouldKeepWhatWasRevokedBefore() throws Exception {
        assertEquals(ExitCode.OK, cert("ca").exitCode());
        for (String name : List.of("a", "b")) {
            assertEquals(ExitCode.OK, cert("client", name).exitCode());
            assertEquals(ExitCode.OK, cert("revoke", name).exitCode());
        }
        assertEquals(
                Set.of(
                        certificate("a.pem").getSerialNumber(),
                        certificate("b.pem").getSerialNumber()),
                Pem.revoked(Files.readAllBytes(directory.resolve("crl.pem"))));
        assertEquals(ExitCode.ERROR, cert("revoke", "c").exitCode());
    }

    private BigInteger issue(String name) throws IOException {
        assertEquals(ExitCode.OK, cert("client", name).exitCode());
        return certificate(name + ".pem").getSerialNumber();
    }

    private Set<BigInteger> revoked() throws IOException {
        return Pem.revoked(Files.readAllBytes(directory.resolve("crl.pem")));
    }

    @Test
    void shouldRevokeEveryCertificateOfAName() throws Exception {
        cert("ca");
        Set<BigInteger> all = Set.of(issue("app"), issue("app"), issue("app"));
        issue("app.2");

        CommandLineRun run = cert("revoke", "app");

        assertEquals(all, revoked());
        all.forEach(serial -> assertTrue(run.out().contains(serial.toString(16)), run.out()));
    }

    @Test
    void shouldSpareTheCurrentCertificateOnRequest() throws Exception {
        cert("ca");
        BigInteger leaked = issue("app");
        CommandLineRun nothing = cert("revoke", "app", "--superseded");
        assertEquals(ExitCode.ERROR, nothing.exitCode(), nothing.out());
        issue("app");

        assertEquals(ExitCode.OK, cert("revoke", "app", "--superseded").exitCode());
        assertEquals(Set.of(leaked), revoked());
    }

    @Test
    void shouldRevokeACertificateWhoseFileWasMovedAway() throws Exception {
        cert("ca");
        BigInteger first = issue("app");
        Files.delete(directory.resolve("app.pem"));
        BigInteger second = issue("app");
        Files.delete(directory.resolve("app.pem"));

        assertEquals(ExitCode.OK, cert("revoke", "app").exitCode());
        assertEquals(Set.of(first, second), revoked());
    }

    @Test
    void shouldKeepACertificateThatItFindsWithoutARecord() throws Exception {
        cert("ca");
        BigInteger first = issue("other");
        Files.move(directory.resolve("other.pem"), directory.resolve("app.pem"));
        BigInteger second = issue("app");

        cert("revoke", "app");
        assertEquals(Set.of(first, second), revoked());
    }

    @Test
    void shouldNotClaimToRevokeForAnotherCaOfTheSameName() throws Exception {
        cert("ca");
        issue("app");
        Files.delete(directory.resolve("ca.pem"));
        Files.delete(directory.resolve("ca.key"));
        cert("ca");
        assertTrue(cert("revoke", "app").err().contains("was issued by another CA"));
    }

    @Test
    void shouldReportMissingFiles() {
        assertTrue(cert("client").err().contains("create one: cairn cert ca"));
        assertEquals(ExitCode.OK, cert("ca").exitCode());
        assertEquals(ExitCode.BAD_ARGS, cert("client", "--for-user=cairn-peer").exitCode());
        assertEquals(ExitCode.BAD_ARGS, cert("client", "../x").exitCode());
        assertEquals(ExitCode.BAD_ARGS, cert("client", "ca").exitCode());
        assertEquals(ExitCode.BAD_ARGS, cert("client", "--days=0").exitCode());
    }

    @Test
    void shouldNotOverwriteTheRevocationListWithACertificate() {
        assertEquals(ExitCode.OK, cert("ca").exitCode());
        assertEquals(ExitCode.BAD_ARGS, cert("client", "crl").exitCode());
        assertFalse(Files.exists(directory.resolve("crl.pem")));
    }

    @Test
    void shouldRevokeOnlyCertificatesOfTheCaThatOwnsTheKey() throws Exception {
        Authority old = Authority.create("old", Duration.ofDays(1));
        X509Certificate issuedByOld =
                old.issue(Profile.ofClient("app", Duration.ofDays(1))).certificate();
        Files.writeString(directory.resolve("other.pem"), Pem.text(List.of(issuedByOld)));
        assertEquals(ExitCode.OK, cert("ca").exitCode());
        assertEquals(ExitCode.OK, cert("client").exitCode());
        List<X509Certificate> both = List.of(old.own().certificate(), certificate("ca.pem"));
        Files.writeString(directory.resolve("ca.pem"), Pem.text(both));

        CommandLineRun rejected = cert("revoke", "other");
        assertEquals(ExitCode.ERROR, rejected.exitCode());
        assertTrue(rejected.err().contains("was issued by another CA"), rejected.err());
        assertEquals(ExitCode.OK, cert("revoke", "client").exitCode());
    }
}
