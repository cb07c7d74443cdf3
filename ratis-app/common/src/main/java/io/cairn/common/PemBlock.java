package io.cairn.common;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file. Peers and clients both split their files here, because the readers of the JDK and of Bouncy
 * Castle silently skip a block that does not begin a line, as in files that were concatenated.
 *
 * @param label the type of the block, such as {@code CERTIFICATE}
 * @param body the text between the markers
 * @param line the number of the line in which the block begins
 */
public record PemBlock(String label, String body, int line) {
    /** Matches a marker, after the byte order mark of the file that it came from. */
    private static final Pattern MARKER = Pattern.compile("(?:\\xEF\\xBB\\xBF)?-----(BEGIN|END) ([A-Z0-9 #.]+)-----");

    /** Matches a line that is commented out. A block in such lines must not be trusted. */
    private static final Pattern COMMENT = Pattern.compile("(?md)^(?:\\xEF\\xBB\\xBF)?[ \\t]*#.*");

    private static final Set<String> CERTIFICATE = Set.of("CERTIFICATE", "X509 CERTIFICATE");
    private static final Set<String> OTHER_CERTIFICATES = Set.of("TRUSTED CERTIFICATE", "PKCS7");

    /**
     * Returns all blocks in file order. The text between blocks is ignored, and may have any encoding.
     *
     * @throws IOException if a block is incomplete
     */
    public static List<PemBlock> all(byte[] file) throws IOException {
        String text =
                COMMENT.matcher(new String(file, StandardCharsets.ISO_8859_1)).replaceAll("");
        if (text.contains("-\0-\0-\0-\0-")) {
            throw new IOException("malformed PEM: it contains UTF-16; convert it to UTF-8");
        }
        List<PemBlock> blocks = new ArrayList<>();
        Matcher marker = MARKER.matcher(text);
        int line = 1;
        for (int end = 0; marker.find(); end = marker.end()) {
            String before = text.substring(end, marker.start());
            line += lineFeeds(before);
            String label = marker.group(2);
            int start = marker.end();
            if (!marker.group(1).equals("BEGIN")
                    || !before.substring(before.lastIndexOf('\n') + 1).isBlank()) {
                throw malformed(line, "has no line that begins with -----BEGIN " + label + "-----");
            }
            if (!marker.find() || !marker.group().equals("-----END " + label + "-----")) {
                throw malformed(line, "lacks -----END " + label + "-----");
            }
            String body = text.substring(start, marker.start());
            blocks.add(new PemBlock(label, body, line));
            line += lineFeeds(body);
        }
        return blocks;
    }

    /**
     * Returns all certificates in file order; never empty.
     *
     * @throws IOException if any certificate cannot be read
     */
    public static List<X509Certificate> certificates(byte[] file) throws IOException {
        List<X509Certificate> all = new ArrayList<>();
        for (PemBlock block : all(file)) {
            if (CERTIFICATE.contains(block.label)) {
                all.add(block.certificate());
            } else if (OTHER_CERTIFICATES.contains(block.label)) {
                throw malformed(block.line, "is " + block.label + "; convert it to CERTIFICATE with openssl");
            }
        }
        if (all.isEmpty()) {
            throw new IOException("no PEM certificate found");
        }
        return List.copyOf(all);
    }

    private X509Certificate certificate() throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der()));
        } catch (CertificateException e) {
            throw new IOException("the certificate in line " + line + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Decodes the body. */
    public byte[] der() throws IOException {
        try {
            return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw malformed(line, "is not Base64");
        }
    }

    /** Returns the block with each marker on a line of its own, which any library reads. */
    public String text() {
        return "-----BEGIN " + label + "-----\n" + body.strip() + "\n-----END " + label + "-----\n";
    }

    /** Omits the body, which may be a private key. */
    @Override
    public String toString() {
        return label + " in line " + line;
    }

    private static int lineFeeds(String text) {
        return (int) text.chars().filter(c -> c == '\n').count();
    }

    private static IOException malformed(int line, String problem) {
        return new IOException("malformed PEM: the block in line " + line + " " + problem);
    }
}
