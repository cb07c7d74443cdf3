package io.cairn.cli.security;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.common.DurableFiles;
import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cert",
        description = "Creates a CA, and issues and revokes certificates",
        subcommands = {
            CertCommand.MakeAuthority.class,
            CertCommand.Peer.class,
            CertCommand.Client.class,
            CertCommand.Revoke.class
        })
public final class CertCommand extends CommandGroup {
    /** The common name of peer certificates, for {@code --peer-cert-allowed-cn}. Not used for clients. */
    private static final String PEER_NAME = "cairn-peer";

    /**
     * The reserved certificate names. A certificate with one of these names would overwrite the CA or the revocation
     * list.
     */
    private static final Set<String> RESERVED_NAMES = Set.of("ca", "crl");

    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /** A command that writes into the certificate directory, which also contains the CA. */
    abstract static class Make extends CliCommand {
        @Option(names = "--dir", paramLabel = "DIR", description = "certificate directory (default: tls)")
        private Path directory = Path.of("tls");

        abstract int days();

        abstract void make() throws IOException;

        @Override
        protected final int run() {
            if (days() < 1) {
                throw badArguments("--days must be at least 1");
            }
            try {
                Files.createDirectories(directory);
                make();
                return ExitCode.OK;
            } catch (NoSuchFileException e) {
                throw new CliException("there is no " + e.getMessage());
            } catch (IOException e) {
                throw new CliException(String.valueOf(e.getMessage()));
            }
        }

        final Duration validity() {
            return Duration.ofDays(days());
        }

        final Path file(String name) {
            return directory.resolve(name);
        }

        /**
         * Writes a key and then its certificate. The order does not matter, because a peer that reloads the files
         * between the two writes keeps its old pair.
         */
        final void write(String name, Issued issued) throws IOException {
            replace(file(name + ".key"), Pem.text(issued.key()), OWNER_ONLY);
            replace(file(name + ".pem"), Pem.text(List.of(issued.certificate())));
            console()
                    .line("wrote " + file(name + ".pem") + " and " + file(name + ".key") + ", valid until "
                            + issued.certificate().getNotAfter().toInstant());
        }

        final Authority authority() throws IOException {
            if (!Files.exists(file("ca.key"))) {
                throw new IOException("there is no " + file("ca.key") + "; create one: cairn cert ca --dir="
                        + file("ca.key").getParent());
            }
            List<X509Certificate> certificates = Pem.certificates(Files.readAllBytes(file("ca.pem")));
            byte[] key = Files.readAllBytes(file("ca.key"));
            try {
                return Authority.read(certificates, key);
            } catch (IOException e) {
                throw new IOException(file("ca.key") + ": " + e.getMessage(), e);
            }
        }

        static void replace(Path file, String text, FileAttribute<?>... attributes) throws IOException {
            Path next = file.resolveSibling(file.getFileName() + ".new");
            Files.deleteIfExists(next);
            Files.createFile(next, attributes);
            Files.writeString(next, text);
            DurableFiles.rename(next, file);
        }
    }

    @Command(
            name = "ca",
            description = {
                "Creates a certificate authority (CA)",
                "",
                "Writes ca.pem and ca.key. Distribute ca.pem to all peers and clients, and keep ca.key private."
            })
    static final class MakeAuthority extends Make {
        @Option(names = "--days", description = "validity in days (default: 3650)")
        private int days = 3650;

        @Override
        int days() {
            return days;
        }

        @Override
        void make() throws IOException {
            // Overwriting the CA would invalidate every certificate it has issued.
            for (String name : List.of("ca.pem", "ca.key")) {
                if (Files.exists(file(name))) {
                    throw new FileAlreadyExistsException(file(name) + " already exists; move it elsewhere first");
                }
            }
            write("ca", Authority.create("Cairn CA", validity()).own());
        }
    }

    /** Issues a certificate from the CA in the same directory, replacing any previous one. */
    abstract static class Issue extends Make {
        @Option(names = "--days", description = "validity in days (default: 365)")
        private int days = 365;

        @Override
        final int days() {
            return days;
        }

        final Authority authorityFor(String name) throws IOException {
            if (!name.matches("[A-Za-z0-9._-]+") || RESERVED_NAMES.contains(name)) {
                throw badArguments("'" + name + "' is not a valid certificate name");
            }
            return authority();
        }
    }

    @Command(
            name = "peer",
            description = {
                "Issues a certificate for all ports of a peer",
                "",
                "Example:",
                "  cairn cert peer n1 --hosts=10.0.0.1,n1.example.com"
            })
    static final class Peer extends Issue {
        @Parameters(
                paramLabel = "NAME",
                arity = "0..1",
                description = "name of the files to write, NAME.pem and NAME.key (default: peer)")
        private String name = "peer";

        @Option(
                names = "--hosts",
                split = ",",
                paramLabel = "HOST",
                required = true,
                description = "host names and IP addresses in the peer's URLs (required)")
        private List<String> hosts = new ArrayList<>();

        @Override
        void make() throws IOException {
            write(name, authorityFor(name).issue(Profile.ofPeer(PEER_NAME, hosts, validity())));
        }
    }

    @Command(
            name = "revoke",
            description = {
                "Revokes a certificate",
                "",
                "Adds the certificate to the revocation list crl.pem, which you pass to the peers in"
                        + " --client-crl-file and --peer-crl-file. Revoke a certificate before you reissue it, because"
                        + " reissuing overwrites its file.",
                "",
                "Example:",
                "  cairn cert revoke app"
            })
    static final class Revoke extends Make {
        @Parameters(paramLabel = "NAME", description = "name of the certificate file, without .pem")
        private String name = "";

        @Option(names = "--days", description = "validity of the revocation list in days (default: 365)")
        private int days = 365;

        @Override
        int days() {
            return days;
        }

        @Override
        void make() throws IOException {
            Set<BigInteger> revoked = new LinkedHashSet<>();
            if (Files.exists(file("crl.pem"))) {
                revoked.addAll(Pem.revoked(Files.readAllBytes(file("crl.pem"))));
            }
            X509Certificate certificate =
                    Pem.certificates(Files.readAllBytes(file(name + ".pem"))).get(0);
            Authority authority = authority();
            X509Certificate issuer = authority.own().certificate();
            // Peers match a revocation by the issuer's name and the serial number.
            if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
                throw new CliException(
                        file(name + ".pem") + " was issued by another CA, so " + file("ca.key") + " cannot revoke it");
            }
            revoked.add(certificate.getSerialNumber());
            replace(file("crl.pem"), Pem.text(authority.revoke(revoked, validity())));
            console().line("wrote " + file("crl.pem") + ", revoked: " + revoked.size());
        }
    }

    @Command(
            name = "client",
            description = {"Issues a client certificate", "", "Example:", "  cairn cert client app --for-user=app"})
    static final class Client extends Issue {
        @Parameters(
                paramLabel = "NAME",
                arity = "0..1",
                description = "name of the files to write, NAME.pem and NAME.key (default: client)")
        private String name = "client";

        @Option(
                names = "--for-user",
                paramLabel = "USER",
                description = "user that the certificate authenticates as when the peers run with --client-cert-auth"
                        + " (default: none, so the client must log in)")
        private String user = "";

        @Override
        void make() throws IOException {
            Authority authority = authorityFor(name);
            if (user.equals(PEER_NAME)) {
                throw badArguments(PEER_NAME + " is reserved for peer certificates");
            }
            write(name, authority.issue(Profile.ofClient(user, validity())));
        }
    }
}
