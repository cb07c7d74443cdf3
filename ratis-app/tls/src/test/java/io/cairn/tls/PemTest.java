package io.cairn.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.tls.Authority.Issued;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;

class PemTest {
    private final Authority authority = Authority.create("test", Duration.ofHours(1));

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void shouldReadWhatItWrites() throws IOException {
        Issued peer =
                authority.issue(Profile.ofPeer("n1", List.of("127.0.0.1", "::1", "localhost"), Duration.ofDays(1)));
        assertEquals(
                List.of(peer.certificate(), authority.own().certificate()),
                Pem.certificates(bytes(
                        Pem.text(List.of(peer.certificate(), authority.own().certificate())))));
        assertEquals(peer.key(), Pem.privateKey(bytes(Pem.text(peer.key())), "EC"));
    }

    @Test
    void shouldReadEveryCertificateOfFilesThatWereConcatenated() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            int count = 1 + random.nextInt(4);
            StringBuilder bundle = new StringBuilder();
            for (int i = 0; i < count; i++) {
                String file = pick(random, "", "\uFEFF")
                        + pick(random, "", "# Zürich\n", "subject=CN = a\n")
                        + certificate().strip()
                        + pick(random, "", "\n", " \n\n");
                bundle.append(file.replace("\n", pick(random, "\n", "\r\n")));
            }
            assertEquals(
                    Collections.nCopies(count, authority.own().certificate()),
                    Pem.certificates(bundle.toString().getBytes(StandardCharsets.UTF_8)),
                    "seed " + seed);
        }
    }

    @Test
    void shouldRejectABundleWithAPartThatItCannotUse() {
        String good = certificate();
        for (String bad : List.of(
                good.substring(0, good.length() / 2),
                good.substring(good.length() / 2),
                "//" + good,
                good.replace("CERTIFICATE", "TRUSTED CERTIFICATE"),
                good.replaceFirst("\n", "\n!"),
                new String(good.getBytes(StandardCharsets.UTF_16LE), StandardCharsets.US_ASCII))) {
            assertTrue(reason(() -> Pem.certificates(bytes(good + bad))).startsWith("malformed PEM"), bad);
            assertTrue(reason(() -> Pem.certificates(bytes(bad + good))).startsWith("malformed PEM"), bad);
        }
    }

    @Test
    void shouldNotTrustACertificateThatIsCommentedOut() throws IOException {
        String disabled = certificate().replaceAll("(?m)^", "# ");
        assertEquals(1, Pem.certificates(bytes(disabled + certificate())).size());
    }

    @Test
    void shouldReadAKeyAndRevocationsAfterAMissingLineFeed() throws IOException {
        PrivateKey key = authority.own().key();
        assertEquals(key, Pem.privateKey(bytes(certificate().strip() + Pem.text(key)), "EC"));
        String lists = Stream.of(BigInteger.ONE, BigInteger.TWO)
                .map(serial -> Pem.text(authority.revoke(List.of(serial), Duration.ofHours(1)))
                        .strip())
                .collect(Collectors.joining());
        assertEquals(Set.of(BigInteger.ONE, BigInteger.TWO), Pem.revoked(bytes(lists)));
    }

    private String certificate() {
        return Pem.text(List.of(authority.own().certificate()));
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** The format that kubeadm writes. */
    @Test
    void shouldReadKeysInPkcs1() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        // A key of the default size takes seconds to generate.
        generator.initialize(1024);
        KeyPair pair = generator.generateKeyPair();
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(pair.getPrivate());
        }
        assertTrue(text.toString().contains("BEGIN RSA PRIVATE KEY"), "not the old format");
        assertEquals(pair.getPrivate(), Pem.privateKey(bytes(text.toString()), "RSA"));
    }

    /** The format that cfssl and OpenSSL write. */
    @Test
    void shouldReadKeysInSec1() throws Exception {
        PrivateKeyInfo key = PrivateKeyInfo.getInstance(authority.own().key().getEncoded());
        ASN1Encodable curve = key.getPrivateKeyAlgorithm().getParameters();
        ECPrivateKey sec1 = new ECPrivateKey(
                256, ECPrivateKey.getInstance(key.parsePrivateKey()).getKey(), curve);
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(
                    new PemObject("EC PARAMETERS", curve.toASN1Primitive().getEncoded()));
            writer.writeObject(new PemObject("EC PRIVATE KEY", sec1.getEncoded()));
        }
        // Key equality compares encoded bytes, and this format omits some optional fields.
        assertEquals(number(authority.own().key()), number(Pem.privateKey(bytes(text.toString()), "EC")));
    }

    private static BigInteger number(PrivateKey key) {
        return ((java.security.interfaces.ECPrivateKey) key).getS();
    }

    @Test
    void shouldNameTheErrorInInvalidInput() throws Exception {
        PrivateKey key = authority.own().key();
        assertEquals("no PEM certificate found", reason(() -> Pem.certificates(bytes(Pem.text(key)))));
        assertEquals("no PEM private key found", reason(() -> Pem.privateKey(new byte[0], "EC")));
        assertEquals("the private key is not valid for RSA", reason(() -> Pem.privateKey(bytes(Pem.text(key)), "RSA")));
        StringWriter encrypted = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(encrypted)) {
            writer.writeObject(new JcaPKCS8Generator(
                    key,
                    new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                            .setProvider(new BouncyCastleProvider())
                            .setPassword("secret".toCharArray())
                            .build()));
        }
        assertTrue(reason(() -> Pem.privateKey(bytes(encrypted.toString()), "EC"))
                .startsWith("the private key is encrypted"));
    }

    private static String reason(org.junit.jupiter.api.function.Executable reading) {
        return assertThrows(IOException.class, reading).getMessage();
    }
}
