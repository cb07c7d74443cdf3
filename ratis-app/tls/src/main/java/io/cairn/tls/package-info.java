/**
 * Reads, writes and issues the certificate and key files that peers, the command line and tests use. Start with
 * {@link io.cairn.tls.Pem} for the files and {@link io.cairn.tls.Authority} for issuing certificates.
 */
@NullMarked
package io.cairn.tls;

import org.jspecify.annotations.NullMarked;
