package io.cairn.cli.security;

import io.cairn.common.DurableFiles;
import io.cairn.tls.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All certificates that were issued under one name. A renewal replaces NAME.pem, but the earlier certificate stays
 * valid, so a copy of each one is kept in issued/NAME/SERIAL.pem for its revocation.
 */
record IssuedCertificates(Path directory, String name) {
    /** Keeps a copy of a new certificate. Call this method before the certificate replaces NAME.pem. */
    void add(X509Certificate certificate) throws IOException {
        // There is no copy yet if another tool has issued the current certificate.
        Optional<X509Certificate> replaced = current();
        if (replaced.isPresent()) {
            keep(replaced.get());
        }
        keep(certificate);
    }

    private void keep(X509Certificate certificate) throws IOException {
        Path copy = Files.createDirectories(copies()).resolve(serial(certificate) + ".pem");
        Path next = copy.resolveSibling(copy.getFileName() + ".new");
        DurableFiles.write(next, Pem.text(List.of(certificate)).getBytes(StandardCharsets.UTF_8));
        DurableFiles.rename(next, copy);
    }

    /** Returns the certificate in NAME.pem. */
    Optional<X509Certificate> current() throws IOException {
        return Files.exists(file()) ? Optional.of(read(file())) : Optional.empty();
    }

    /** Returns the current certificate and all earlier ones, oldest first. */
    List<X509Certificate> all() throws IOException {
        Set<X509Certificate> all = new LinkedHashSet<>();
        for (String copy : Files.isDirectory(copies()) ? DurableFiles.names(copies()) : List.<String>of()) {
            if (copy.endsWith(".pem")) {
                all.add(read(copies().resolve(copy)));
            }
        }
        current().ifPresent(all::add);
        return all.stream()
                .sorted(Comparator.comparing(X509Certificate::getNotBefore))
                .toList();
    }

    Path file() {
        return directory.resolve(name + ".pem");
    }

    static String serial(X509Certificate certificate) {
        return certificate.getSerialNumber().toString(16);
    }

    private Path copies() {
        return directory.resolve("issued").resolve(name);
    }

    private static X509Certificate read(Path file) throws IOException {
        byte[] pem = Files.readAllBytes(file);
        try {
            return Pem.certificates(pem).get(0);
        } catch (IOException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }
}
