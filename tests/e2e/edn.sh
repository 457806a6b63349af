#!/usr/bin/env bash
# needs: build/plain/test/lincheck deps-java
#
# Does Clojure's own reader understand the generated EDN as raftlab does? The
# suite lincheck_edn (make test) writes each history twice, plainly and with everything that
# EDN allows, and has checked that raftlab reads both alike. Needs Java and
# Debian's libclojure-java. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
jars=/usr/share/java
class_path=$jars/clojure.jar:$jars/spec.alpha.jar:$jars/core.specs.alpha.jar
if ! command -v java >/dev/null || [ ! -e $jars/clojure.jar ]; then
    skip "reading EDN with Clojure" "no Clojure" 100
    facts_exit
fi
RAFTLAB_EDN_DIR=$scratch holds "the histories are written" \
    build/plain/test/lincheck lincheck_edn || facts_exit
cat >"$scratch/judge.clj" <<'END'
(require '[clojure.edn :as edn] '[clojure.java.io :as io])
(defn values [file]
  (let [in (java.io.PushbackReader. (io/reader file))]
    (->> (repeatedly #(edn/read {:eof ::end :default (fn [_ v] v)} in))
         (take-while #(not= ::end %)) doall)))
(defn operations [file]
  (let [all (values file)]
    (map #(select-keys % [:process :type :f :key :value])
         (if (map? (first all)) all (first all)))))
(def folder (first *command-line-args*))
(def same
  (for [n (range 1 101)]
    (let [full (str folder "/" n ".full")
          same (= (operations (str folder "/" n ".plain")) (operations full))]
      (when-not same (println "Clojure reads this otherwise:\n" (slurp full)))
      same)))
(println (count (filter true? same)) "passed," (count (remove true? same))
         "failed")
(System/exit (if (every? true? same) 0 1))
END
tally java -cp "$class_path" clojure.main "$scratch/judge.clj" "$scratch"
facts_end
