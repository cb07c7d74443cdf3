package io.cairn.tools.storage;

import io.cairn.tls.Pem;
import io.cairn.tools.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;

/**
 * A PEM file with the certificate authorities to trust for S3 connections, in place of the JVM's. It is configured as
 * for the AWS CLI. The AWS SDK for Java ignores those settings, so this class reads them.
 *
 * @param origin the setting that names the file
 */
record CaBundle(String origin, Path file) {
    static final String VARIABLE = "AWS_CA_BUNDLE";

    private static final String PROPERTY = "ca_bundle";

    /** Returns the bundle configured in the environment, or else in the current profile of the AWS configuration. */
    static Optional<CaBundle> configured() {
        return Optional.ofNullable(System.getenv(VARIABLE))
                .filter(file -> !file.isBlank())
                .map(file -> new CaBundle(VARIABLE, Path.of(file)))
                .or(() -> ProfileFile.defaultProfileFile()
                        .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
                        .flatMap(profile -> profile.property(PROPERTY))
                        .map(file -> new CaBundle(PROPERTY + " in the AWS configuration", Path.of(file))));
    }

    TrustManager[] trustManagers() throws IOException {
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (X509Certificate certificate : Pem.certificates(Files.readAllBytes(file))) {
                trusted.setCertificateEntry(Integer.toString(trusted.size()), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return factory.getTrustManagers();
        } catch (IOException e) {
            throw new IOException("cannot use " + this + ": " + ToolException.describe(e), e);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + this + ": " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return file + " (" + origin + ")";
    }
}
