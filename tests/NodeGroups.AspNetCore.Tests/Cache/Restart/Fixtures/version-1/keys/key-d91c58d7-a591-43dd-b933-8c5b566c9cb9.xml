<?xml version="1.0" encoding="utf-8"?>
<key id="d91c58d7-a591-43dd-b933-8c5b566c9cb9" version="1">
  <creationDate>2027-01-03T09:03:49.4696Z</creationDate>
  <activationDate>2027-01-03T09:03:49.4696Z</activationDate>
  <expirationDate>2027-04-03T09:03:49.4696Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>+h5jC7CpFtln2/qYMj9N+sPhabC9X7p5HXoh1/gZnz2EU3YX5Z3Xv62Wgt5jY9CBnfScOqjT6S2JHqhbnYZSuQ==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>