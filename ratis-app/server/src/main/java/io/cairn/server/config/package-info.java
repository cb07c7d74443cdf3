/**
 * The configuration of a peer, which is merged from flags, environment variables and a file into one immutable
 * {@link io.cairn.server.config.PeerConfig}. Start with {@code Setting} for the list of settings, and
 * {@code PeerConfigReader} for their precedence.
 *
 * <h2>One table defines all settings</h2>
 *
 * <p>Each setting has a flag, an environment variable, a key in the file, a line of help and a row in the
 * documentation. The enum {@code Setting} defines them all, and {@code PeerPropertiesTest} compares the documentation
 * with it. An unknown {@code CAIRN_} variable prevents startup, because a typo would otherwise go unnoticed. Variables
 * that Kubernetes creates are ignored.
 */
@NullMarked
package io.cairn.server.config;

import org.jspecify.annotations.NullMarked;
