/**
 * The encryption of backups. {@link dev.logkv.BackupCipher#ofKeyFile} finds this module by itself.
 */
@NullMarked
package dev.logkv.encryption;

import org.jspecify.annotations.NullMarked;
