# exports.jq - what the consumers of raftlab's exports demand of them. Each
# returns how many messages have arrived, or stops with an error.
def must(fact; what): if fact then . else error(what) end;

# Spans and arrows have both ends; an arrow ends in slices.
def perfetto:
  .traceEvents
  | must(all(.name and (.pid | type) == "number"
             and (.ph == "M" or (.ts | type) == "number")); "a member is missing")
  | must(map(select(.id)) | group_by(.id)
         | all((map(.ph) | add) == "be" and .[0].ts <= .[1].ts
               and .[0].name == .[1].name and (.[0].id | test("^[0-9a-f]+$")));
         "a loose end")
  | map(select(.bind_id))
  | must(all(.ph == "X" and .dur > 0); "an arrow without a slice")
  | must(group_by(.bind_id)
         | all(.[0].flow_out and (.[1:] | all(.flow_in))
               and (map(.args | [.call, .is_reply]) | unique | length) == 1);
         "an arrow between different messages")
  | map(select(.flow_in)) | length;

# Read by the expression in the first line. A host counts 1, 2, ...; its clock
# changes otherwise only by that of the sender of a message.
def shiviz:
  split("\n") as $lines
  | [range(2; ($lines | length) - 1; 2) as $i | $lines[$i:$i + 2] | join("\n")
     | capture($lines[0]) // error("no event") | .clock |= fromjson]
  | reduce .[] as $e ({clocks: {}, sent: {}, arrived: 0};
      ($e.event | if startswith("receive the reply to ") then "answer " + .[21:]
                  elif startswith("receive ") then "send " + .[8:]
                  else "" end) as $cause
      | must($e.clock == reduce (.sent[$cause] // {} | to_entries[]) as $c
               (.clocks[$e.host] | .[$e.host] += 1;
                .[$c.key] |= ([., $c.value] | max)); "the clock of \($e)")
      | if $cause != "" then .arrived += 1 else . end
      | .clocks[$e.host] = $e.clock | .sent[$e.event] = $e.clock)
  | .arrived;

# What arrives was sent, and a leader has received the votes of a majority.
def etcd:
  must(all(.tag == "trace"); "a tag") | map(.event)
  | must(any(.name == "BecomeLeader") and any(.name == "Commit"); "no progress")
  | reduce .[] as $e ({sent: {}, votes: {}, arrived: 0};
      must($e.nid | IN($e.conf[0][]); "an unknown node")
      | if $e.name | startswith("Send") then
          must($e.msg.from == $e.nid; "a sender") | .sent["\($e.msg)"] = true
        elif $e.name | startswith("Receive") then
          must($e.msg.to == $e.nid and .sent["\($e.msg)"]; "never sent")
          | .arrived += 1
          | if $e.msg.type == "MsgVoteResp" and ($e.msg.reject | not)
            then .votes["\([$e.nid, $e.msg.term])"] += 1 else . end
        elif $e.name == "BecomeLeader" then
          must($e.state.vote == $e.nid and $e.role == "StateLeader"
               and 2 * (.votes["\([$e.nid, $e.state.term])"] + 1) > ($e.conf[0] | length);
               "a leader without votes")
        else . end)
  | .arrived;
