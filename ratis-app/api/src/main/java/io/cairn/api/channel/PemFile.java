package io.cairn.api.channel;

import io.cairn.common.PemBlock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads certificates and unencrypted keys in PKCS#8, PKCS#1 or SEC 1. The JDK reads only PKCS#8, and Bouncy Castle
 * would add 9 MB to every application that uses the client.
 */
final class PemFile {
    private static final String PKCS8 = "PRIVATE KEY";
    private static final Set<String> KEYS = Set.of(PKCS8, "RSA PRIVATE KEY", "EC PRIVATE KEY");

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    /**
     * The high bit of the first length byte in DER. If it is set, the other bits give the number of bytes that follow
     * and hold the length.
     */
    private static final int LONG_LENGTH = 0x80;

    /** The contents of pipes, as in {@code --cacert=<(...)}. Every connection needs them, but they can be read only once. */
    private static final Map<Object, byte[]> PIPES = new HashMap<>();

    private final Path path;
    private final byte[] content;

    private PemFile(Path path, byte[] content) {
        this.path = path;
        this.content = content;
    }

    static PemFile read(Path path) throws IOException {
        try {
            return new PemFile(path, content(path));
        } catch (IOException e) {
            throw new IOException("cannot read " + path, e);
        }
    }

    private static byte[] content(Path path) throws IOException {
        BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
        if (!file.isOther() || file.fileKey() == null) {
            return Files.readAllBytes(path);
        }
        synchronized (PIPES) {
            byte[] content = PIPES.get(file.fileKey());
            if (content == null) {
                content = Files.readAllBytes(path);
                PIPES.put(file.fileKey(), content);
            }
            return content;
        }
    }

    /** Returns the certificates in file order; never empty. */
    List<X509Certificate> certificates() throws IOException {
        try {
            return PemBlock.certificates(content);
        } catch (IOException e) {
            throw named(e);
        }
    }

    /** Returns the first private key, which must have the algorithm of the given public key. */
    PrivateKey privateKey(PublicKey publicKey) throws IOException {
        try {
            PemBlock block = PemBlock.all(content).stream()
                    .filter(key -> KEYS.contains(key.label()) && !key.body().contains("Proc-Type:"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("no unencrypted PEM private key found"));
            byte[] der = block.der();
            byte[] pkcs8 = block.label().equals(PKCS8)
                    ? der
                    : element(SEQUENCE, VERSION_0, algorithmOf(publicKey), element(OCTET_STRING, der));
            return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(path + " contains no valid key for " + publicKey.getAlgorithm(), e);
        } catch (IOException e) {
            throw named(e);
        }
    }

    private IOException named(IOException failure) {
        return new IOException(path + ": " + failure.getMessage(), failure);
    }

    /**
     * Extracts the algorithm identifier, which is the first element of an encoded public key. PKCS#8 consists of this
     * identifier and a PKCS#1 or SEC 1 key.
     */
    private static byte[] algorithmOf(PublicKey key) {
        byte[] der = key.getEncoded();
        int start = (der[1] & LONG_LENGTH) == 0 ? 2 : 2 + (der[1] & (LONG_LENGTH - 1));
        // The identifiers of RSA and of named curves are short enough for a length of one byte.
        return Arrays.copyOfRange(der, start, start + 2 + der[start + 1]);
    }

    /** Encodes a DER element of less than 64 KiB. */
    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (length > 0xff) {
            der.write(LONG_LENGTH | 2);
            der.write(length >> Byte.SIZE);
        } else if (length >= LONG_LENGTH) {
            der.write(LONG_LENGTH | 1);
        }
        der.write(length);
        Arrays.stream(parts).forEach(der::writeBytes);
        return der.toByteArray();
    }
}
