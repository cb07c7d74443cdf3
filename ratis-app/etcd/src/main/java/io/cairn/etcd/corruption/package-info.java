/** etcd's corruption checks: peers compare the hashes of their key histories. */
@NullMarked
package io.cairn.etcd.corruption;

import org.jspecify.annotations.NullMarked;
