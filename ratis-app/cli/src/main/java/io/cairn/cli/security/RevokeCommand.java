package io.cairn.cli.security;

import io.cairn.cli.text.CliException;
import io.cairn.tls.Authority;
import io.cairn.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "revoke",
        description = {
            "Revokes the certificates of a name",
            "",
            "Adds every certificate that was issued as NAME to the revocation list crl.pem, which you pass to the peers"
                    + " in --client-crl-file and --peer-crl-file.",
            "",
            "Example:",
            "  cairn cert revoke app"
        })
final class RevokeCommand extends CertCommand.Make {
    @Parameters(paramLabel = "NAME", description = "name of the certificate file, without .pem")
    private String name = "";

    @Option(names = "--superseded", description = "revoke only the certificates that NAME.pem has replaced")
    private boolean superseded;

    @Option(names = "--days", description = "validity of the revocation list in days (default: 365)")
    private int days = 365;

    @Override
    int days() {
        return days;
    }

    @Override
    void make() throws IOException {
        List<X509Certificate> chosen = choose(issuedAs(name));
        Authority authority = authority();
        List<X509Certificate> own = chosen.stream()
                .filter(certificate -> Authority.isIssuer(authority.own().certificate(), certificate))
                .toList();
        if (own.isEmpty()) {
            throw new CliException(foreign(chosen.get(0)));
        }
        addToList(authority, own);
        for (X509Certificate certificate : chosen) {
            if (!own.contains(certificate) && expiry(certificate).isAfter(Instant.now())) {
                console().line("NOT revoked: " + foreign(certificate) + "; stop trusting that CA instead");
            }
        }
    }

    private List<X509Certificate> choose(IssuedCertificates issued) throws IOException {
        List<X509Certificate> chosen = new ArrayList<>(issued.all());
        if (chosen.isEmpty() || superseded && issued.current().isEmpty()) {
            throw new NoSuchFileException(issued.file().toString());
        }
        if (superseded) {
            issued.current().ifPresent(chosen::remove);
        }
        if (chosen.isEmpty()) {
            throw new CliException("no certificate is known that " + issued.file() + " has replaced; if you have a copy"
                    + " of one, save it as OTHER.pem in the same directory and revoke OTHER");
        }
        return chosen;
    }

    private void addToList(Authority authority, List<X509Certificate> certificates) throws IOException {
        Path list = file("crl.pem");
        Set<BigInteger> revoked = new LinkedHashSet<>();
        if (Files.exists(list)) {
            revoked.addAll(Pem.revoked(Files.readAllBytes(list)));
        }
        certificates.forEach(certificate -> revoked.add(certificate.getSerialNumber()));
        replace(list, Pem.text(authority.revoke(revoked, validity())));
        for (X509Certificate certificate : certificates) {
            console().line("revoked " + describe(certificate));
        }
        console().line("wrote " + list + ", revoked: " + revoked.size());
    }

    private String foreign(X509Certificate certificate) {
        return describe(certificate) + " was issued by another CA, so " + file("ca.key") + " cannot revoke it";
    }

    private String describe(X509Certificate certificate) {
        return name + " (serial number " + IssuedCertificates.serial(certificate) + ", valid until "
                + expiry(certificate) + ")";
    }

    private static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }
}
