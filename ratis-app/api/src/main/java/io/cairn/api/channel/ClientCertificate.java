package io.cairn.api.channel;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;

/** A certificate chain and the private key of its first certificate. */
record ClientCertificate(List<X509Certificate> chain, PrivateKey key) {

    /** @throws IOException if a file is missing or invalid, or the key does not match the certificate */
    static ClientCertificate read(Path certificate, Path keyFile) throws IOException {
        List<X509Certificate> chain = PemFile.read(certificate).certificates();
        PublicKey publicKey = chain.get(0).getPublicKey();
        PrivateKey key = PemFile.read(keyFile).privateKey(publicKey);
        if (!matches(key, publicKey)) {
            throw new IOException(keyFile + " is not the key of " + certificate);
        }
        return new ClientCertificate(chain, key);
    }

    private static boolean matches(PrivateKey key, PublicKey publicKey) {
        try {
            Signature signature = Signature.getInstance(
                    switch (key.getAlgorithm()) {
                        case "RSA" -> "SHA256withRSA";
                        case "EC" -> "SHA256withECDSA";
                        default -> key.getAlgorithm();
                    });
            signature.initSign(key);
            signature.update(publicKey.getEncoded());
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(publicKey.getEncoded());
            return signature.verify(signed);
        } catch (GeneralSecurityException unusable) {
            return false;
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().toString();
    }
}
