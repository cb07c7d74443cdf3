package io.cairn.cli.security;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.common.DurableFiles;
import io.cairn.common.ShellWord;
import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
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
            RevokeCommand.class
        })
public final class CertCommand extends CommandGroup {
    /** The common name of peer certificates, for {@code --peer-cert-allowed-cn}. Not used for clients. */
    private static final String PEER_NAME = "cairn-peer";

    /**
     * The reserved certificate names. A certificate with one of these names would overwrite the CA or the revocation
     * list, or have no directory of its own for its copies.
     */
    private static final Set<String> RESERVED_NAMES = Set.of("ca", "crl", ".", "..");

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

        final IssuedCertificates issuedAs(String name) {
            if (!name.matches("[A-Za-z0-9._-]+") || RESERVED_NAMES.contains(name)) {
                throw badArguments("'" + name + "' is not a valid certificate name");
            }
            return new IssuedCertificates(directory, name);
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
                        + ShellWord.of(directory));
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

        /** A peer reloads its files, so a certificate of another kind would lock its clients out immediately. */
        private static void requireSameSubject(IssuedCertificates history, X509Certificate next) throws IOException {
            Optional<X500Principal> other = history.current()
                    .map(X509Certificate::getSubjectX500Principal)
                    .filter(subject -> !subject.equals(next.getSubjectX500Principal()));
            if (other.isPresent()) {
                throw new IOException(
                        history.file() + " belongs to " + other.get() + ", but the new certificate to "
                                + next.getSubjectX500Principal()
                                + ". To renew it, repeat its command with the same --for-user; otherwise choose another name, or move the file elsewhere");
            }
        }

        final void issue(String name, Profile profile) throws IOException {
            IssuedCertificates history = issuedAs(name);
            Issued issued = authority().issue(profile);
            requireSameSubject(history, issued.certificate());
            boolean renews = !history.all().isEmpty();
            history.add(issued.certificate());
            write(name, issued);
            if (renews) {
                console()
                        .line(
                                "earlier certificates stay valid until they expire; to revoke them, run: cairn cert revoke "
                                        + ShellWord.of(name) + " --superseded --dir="
                                        + ShellWord.of(history.directory()));
            }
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
            issue(name, Profile.ofPeer(PEER_NAME, hosts, validity()));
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
            if (user.equals(PEER_NAME)) {
                throw badArguments(PEER_NAME + " is reserved for peer certificates");
            }
            issue(name, Profile.ofClient(user, validity()));
        }
    }
}
