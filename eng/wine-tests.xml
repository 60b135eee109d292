<filter>
  <and>
    <or>
      <not><cat>Slow</cat></not>
      <class re="1">Processes|Storage|Tcp</class>
    </or>
    <!-- Wine creates no ECDSA key and imports no RSA key, so it cannot run TLS. -->
    <not><class re="1">Tls|Certificate|Renewal|Key|Secur|Credential|Stranger|PeerJudgement|AlternativeName|Pem|CallerName|Sidecar</class></not>
    <not><method>Node_with_another_key_should_warn_before_it_starts_alone</method></not>
    <not><method>Node_of_a_build_should_start_alone_and_write_no_file</method></not>
    <not><method>Connected_member_should_stay_admitted_when_later_nodes_displace_its_proof</method></not>
    <not><method>Frame_that_bypasses_tcp_should_be_dropped_unless_insecure_peers_are_allowed</method></not>
    <not><method>Handler_should_see_the_name_in_the_certificate_of_its_caller</method></not>
    <not><method>Key_should_admit_only_nodes_that_have_it</method></not>
    <not><method>Key_only_in_the_environment_should_admit_only_nodes_that_have_it</method></not>
    <not><name>Node_that_allows_or_chooses_plain_text_should_meet_plain_nodes(False)</name></not>
    <not><method>Rejection_between_a_wrapper_and_a_plain_node_should_name_the_upgrade_step</method></not>
    <not><method>Refusals_should_name_a_place_for_the_key_that_works_with_a_wrapper</method></not>
    <not><method>Secured_node_should_answer_only_with_its_key</method></not>
    <not><method>Command_should_reach_the_node_whose_variables_it_has</method></not>
    <not><method>Key_should_be_replaceable_once_the_old_node_has_ended</method></not>
    <not><name>File_of_a_killed_node_should_be_ignored_if_an_unrelated_node_has_its_port(True)</name></not>
    <not><name>Node_and_its_child_should_start_with_a_key_or_an_opt_out("key")</name></not>
    <not><name re="1">key show FILE</name></not>
    <!-- This test needs a FileSystemWatcher, which fails there. -->
    <not><method>File_of_a_host_should_exist_while_it_is_ready</method></not>
  </and>
</filter>
