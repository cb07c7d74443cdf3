package io.cairn.tls;

import io.cairn.common.HostPort;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CRLConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A minimal certificate authority (CA) for deployments that have none.
 *
 * @param own the CA's certificate, for others to trust, and its key, which must stay private
 */
public record Authority(Authority.Issued own) {
    /**
     * The elliptic curve of generated keys. Handshakes are much faster than with RSA, and every client supports this
     * curve.
     */
    private static final String CURVE = "secp256r1";

    /**
     * The number of random bits in a serial number. This exceeds the 64 bits that public CAs must use, and makes
     * collisions negligible.
     */
    private static final int SERIAL_BITS = 127;

    private static final SecureRandom RANDOM = new SecureRandom();

    /** Creates a self-signed CA. */
    public static Authority create(String name, Duration validity) {
        KeyPair pair = newKeys();
        Profile profile = Profile.ofClient(name, validity);
        X500Principal self = new X500Principal(profile.subject());
        try {
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            X509v3CertificateBuilder builder = builder(self, profile, pair)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                    .addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            identifiers.createSubjectKeyIdentifier(pair.getPublic()));
            return new Authority(new Issued(signed(builder, pair), pair.getPrivate()));
        } catch (GeneralSecurityException | CertIOException | OperatorCreationException e) {
            throw new IllegalStateException("cannot create a certificate authority", e);
        }
    }

    /**
     * Finds the CA that a private key in PEM belongs to.
     *
     * @param certificates the candidate certificates. While a CA is being replaced, the list also contains the
     *     certificates of other CAs, in any order
     * @throws IOException with a human-readable message if the key is unreadable or matches none of the certificates
     */
    public static Authority read(List<X509Certificate> certificates, byte[] key) throws IOException {
        IOException failure = new IOException("the private key matches none of the certificates of the CA");
        for (X509Certificate certificate : certificates) {
            try {
                Issued own = new Issued(
                        certificate,
                        Pem.privateKey(key, certificate.getPublicKey().getAlgorithm()));
                if (own.keyMatches()) {
                    return new Authority(own);
                }
            } catch (IOException | GeneralSecurityException e) {
                // The key may still fit a later certificate, which has another algorithm.
                failure = new IOException(e.getMessage(), e);
            }
        }
        throw failure;
    }

    /** Checks the signature, because the old and the new CA of a rotation often have the same name. */
    public static boolean isIssuer(X509Certificate authority, X509Certificate issued) {
        try {
            issued.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    /** Generates a key and issues a certificate for it. */
    public Issued issue(Profile profile) {
        KeyPair pair = newKeys();
        try {
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            X509v3CertificateBuilder builder = builder(own.certificate().getSubjectX500Principal(), profile, pair)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, purposes(profile))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            identifiers.createAuthorityKeyIdentifier(own.certificate()));
            if (!profile.hosts().isEmpty()) {
                builder.addExtension(Extension.subjectAlternativeName, false, names(profile));
            }
            KeyPair authority = new KeyPair(own.certificate().getPublicKey(), own.key());
            return new Issued(signed(builder, authority), pair.getPrivate());
        } catch (GeneralSecurityException | CertIOException | OperatorCreationException e) {
            throw new IllegalStateException("cannot create a certificate", e);
        }
    }

    /**
     * Creates a certificate revocation list.
     *
     * @param serialNumbers serial numbers of all certificates that this CA has revoked
     * @param validity time until the next list is due
     */
    public X509CRL revoke(Collection<BigInteger> serialNumbers, Duration validity) {
        Instant now = Instant.now();
        try {
            X509v2CRLBuilder builder =
                    new JcaX509v2CRLBuilder(own.certificate().getSubjectX500Principal(), Date.from(now));
            builder.setNextUpdate(Date.from(now.plus(validity)));
            serialNumbers.forEach(number -> builder.addCRLEntry(number, Date.from(now), CRLReason.unspecified));
            return new JcaX509CRLConverter().getCRL(builder.build(signer(own.key())));
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("cannot create a revocation list", e);
        }
    }

    private static X509v3CertificateBuilder builder(X500Principal issuer, Profile profile, KeyPair pair) {
        return new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
                Date.from(profile.from()),
                Date.from(profile.until()),
                new X500Principal(profile.subject()),
                pair.getPublic());
    }

    private static ExtendedKeyUsage purposes(Profile profile) {
        return new ExtendedKeyUsage(profile.uses().stream()
                .map(use -> switch (use) {
                    case SERVER -> KeyPurposeId.id_kp_serverAuth;
                    case CLIENT -> KeyPurposeId.id_kp_clientAuth;
                })
                .toArray(KeyPurposeId[]::new));
    }

    private static GeneralNames names(Profile profile) {
        return new GeneralNames(profile.hosts().stream()
                .map(host -> new GeneralName(
                        HostPort.IP_LITERAL.matcher(host).matches() ? GeneralName.iPAddress : GeneralName.dNSName,
                        host))
                .toArray(GeneralName[]::new));
    }

    private static X509Certificate signed(X509v3CertificateBuilder builder, KeyPair authority)
            throws OperatorCreationException, GeneralSecurityException {
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer(authority.getPrivate())));
    }

    private static ContentSigner signer(PrivateKey key) throws OperatorCreationException {
        return new JcaContentSignerBuilder(signatureAlgorithm(key)).build(key);
    }

    private static String signatureAlgorithm(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE), RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot generate keys for " + CURVE, e);
        }
    }

    /** A certificate and the private key that belongs to it. */
    public record Issued(X509Certificate certificate, PrivateKey key) {
        /** Returns whether the certificate's public key verifies a signature of the private key. */
        public boolean keyMatches() throws GeneralSecurityException {
            Signature signature = Signature.getInstance(signatureAlgorithm(key));
            byte[] probe = {1, 2, 3};
            signature.initSign(key);
            signature.update(probe);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(probe);
            return signature.verify(signed);
        }

        /** Omits the key. */
        @Override
        public String toString() {
            return certificate.getSubjectX500Principal().toString();
        }
    }
}
