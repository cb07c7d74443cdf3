/**
 * {@code cairn migrate}: a cluster that was restored from a snapshot follows the one that it came from, until the
 * clients move over. Works with everything that speaks the etcd API, on either side.
 */
@NullMarked
package io.cairn.cli.migrate;

import org.jspecify.annotations.NullMarked;
