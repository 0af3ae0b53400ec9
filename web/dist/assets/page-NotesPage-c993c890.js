import{r as e,j as t}from"./lab-ff432384.js";const n=`<h1 id="teach-with-the-lab">Teach with the lab</h1><p>These notes are for lecturers. The lab (<code>docs/lab.md</code>) has lessons for students who know nothing about consensus. Each lesson
follows an online shop through a few runs of real Raft code. Before a decisive step, students predict what happens. In
the exercises, they cause or prevent a failure, and the lab&#39;s checkers grade the run.</p>
<p><strong>This page contains all answers.</strong></p>
<h2 id="prepare-a-class">Prepare a class</h2><p>Students need only a browser. Serve the lab with <code>make lab</code>, or publish it (<code>lab/engine/README.md#publish-the-site</code>)
on any web host. There are no accounts: progress stays in each student&#39;s browser, and you cannot see it.</p>
<p>The lessons build on each other. Lessons 1 to 3 are the core, and fit into one lecture with time for discussion. The
minutes below are estimates for a student who works alone, including the exercises.</p>
<table>
<thead>
<tr>
<th>address</th>
<th>shows</th>
</tr>
</thead>
<tbody><tr>
<td><code>/lab/lessons</code></td>
<td>the list of lessons</td>
</tr>
<tr>
<td><code>/lab/lesson-majority</code></td>
<td>a lesson</td>
</tr>
<tr>
<td><code>/lab/lesson-majority#screen=7</code></td>
<td>one screen</td>
</tr>
<tr>
<td><code>/lab/lesson-majority#screen=7&amp;answers=covered</code></td>
<td>the same with its answer covered, even if this browser has answered it</td>
</tr>
<tr>
<td><code>/lab/lesson-majority#exercise=stop-five</code></td>
<td>an exercise</td>
</tr>
</tbody></table>
<p>Use a link with <code>answers=covered</code> on your slides: let the class vote, and then select the most popular choice. Such a
link saves a student&#39;s progress like any other. It covers the answer, but does not keep it secret. All answers are in the
lesson&#39;s file, so do not use them for exams.</p>
<h2 id="grade-in-a-terminal">Grade in a terminal</h2><p><code>raftly-lab grade</code> is the grader that the page uses. Without an attempt, it prints the task and the allowed choices:</p>
<pre><code class="language-sh">bin/raftly-lab grade lab/lessons/3-commit.json lose-a-write
bin/raftly-lab grade lab/lessons/3-commit.json lose-a-write split:n5,n4@before
</code></pre>
<p>The second command tells the story of the attempt, and ends with its grade. The exit code is 0 if the attempt solves the
exercise, 1 if it does not, and 2 if it is not allowed. With <code>--json</code> after <code>grade</code>, the output is for scripts.</p>
<h2 id="what-the-lessons-simplify">What the lessons simplify</h2><ul>
<li>They say &quot;server&quot; for a node, and &quot;the shop&quot; for its clients. The last screen of each lesson gives the field&#39;s terms.</li>
<li>A write is &quot;committed&quot; once a majority has stored it and the leader knows that. This is exact for the leader that took
the write. A later leader must also commit an entry of its own term. Lesson 9 shows why.</li>
<li>&quot;Never lost&quot; assumes that a majority keeps its disks. Lessons 4 and 7 show what that takes.</li>
<li>The pictures show the empty entry that each new leader appends only where it matters.</li>
<li>In lesson 4, runs with a failed sync also switch off Raftly&#39;s record of where the log ends, which would reveal the loss.</li>
<li>In lesson 6, a follower refuses reads. In a real Raftly cluster, a follower answers them with the help of the leader.</li>
<li>Lesson 6 leaves out that a new leader must commit an entry of its own term before it answers a read.</li>
<li>In lesson 8, servers remember every ticket. Raftly forgets old ones, and refuses their retries (<code>docs/api.md#requests-that-arrive-late</code>).</li>
<li>Some runs switch off pre-vote, check quorum or leader stickiness, so that they show Raft as its paper describes it.</li>
</ul>
<h2 id="the-lessons">The lessons</h2><!-- begin: tests/lab/teaching_test.cc writes this part from lab/lessons -->

<table>
<thead>
<tr>
<th>lesson</th>
<th>minutes</th>
<th>exercises</th>
<th>Raft paper</th>
<th>address</th>
</tr>
</thead>
<tbody><tr>
<td>1. Why three servers?</td>
<td>12</td>
<td>1</td>
<td>2 and 5.3</td>
<td><code>/lab/lesson-majority#answers=covered</code></td>
</tr>
<tr>
<td>2. Who leads?</td>
<td>15</td>
<td>2</td>
<td>5.1 and 5.2</td>
<td><code>/lab/lesson-elections#answers=covered</code></td>
</tr>
<tr>
<td>3. When may a leader say OK?</td>
<td>12</td>
<td>2</td>
<td>5.3</td>
<td><code>/lab/lesson-commit#answers=covered</code></td>
</tr>
<tr>
<td>4. Disks that lie</td>
<td>15</td>
<td>2</td>
<td>Figure 2 (persistent state); failed syncs and checksums go beyond the paper</td>
<td><code>/lab/lesson-disks#answers=covered</code></td>
</tr>
<tr>
<td>5. Who may lead?</td>
<td>12</td>
<td>1</td>
<td>5.4.1</td>
<td><code>/lab/lesson-election-restriction#answers=covered</code></td>
</tr>
<tr>
<td>6. An old answer</td>
<td>10</td>
<td>2</td>
<td>8; thesis 6.4</td>
<td><code>/lab/lesson-reads#answers=covered</code></td>
</tr>
<tr>
<td>7. Adding and replacing servers</td>
<td>15</td>
<td>1</td>
<td>6; thesis 4</td>
<td><code>/lab/lesson-membership#answers=covered</code></td>
</tr>
<tr>
<td>8. Sending it again</td>
<td>10</td>
<td>1</td>
<td>8; thesis 6.3</td>
<td><code>/lab/lesson-retries#answers=covered</code></td>
</tr>
<tr>
<td>9. On a majority, and still lost</td>
<td>15</td>
<td>1</td>
<td>5.4.2 and Figure 8</td>
<td><code>/lab/lesson-figure-8#answers=covered</code></td>
</tr>
</tbody></table>
<h3 id="1-why-three-servers-">1. Why three servers?</h3><p>After this lesson, students can:</p>
<ul>
<li>Explain &quot;committed&quot; in one&#39;s own words: stored on a majority, and therefore safe.</li>
<li>Say what a client knows after an OK, and after no answer.</li>
<li>Compute the majority of 2, 3 and 5 servers, and how many may fail.</li>
</ul>
<table>
<thead>
<tr>
<th>screen</th>
<th>question</th>
<th>answer</th>
</tr>
</thead>
<tbody><tr>
<td>7</td>
<td>Next, the shop sends order-17=paid to n3. Make a guess: when will n3 answer OK?</td>
<td>When n3 and n2 have stored it</td>
</tr>
<tr>
<td>10</td>
<td>n3 gave the OK for order 17, and n3 is down. Make a guess: when n1 and n2 have chosen a leader and the shop asks about order 17, what will it hear?</td>
<td>&quot;Paid&quot;</td>
</tr>
<tr>
<td>13</td>
<td>Next, the shop sends order-18=paid, and n2 will store it. Is that enough to commit the write?</td>
<td>No, one of two servers is too few</td>
</tr>
<tr>
<td>14</td>
<td>The shop stops waiting for its OK, but does not tell n2. Make a guess: if n1 starts again, and the shop then asks about order 18, what will it hear?</td>
<td>&quot;Paid&quot;</td>
</tr>
<tr>
<td>17</td>
<td>Next, the shop asks n2 about order 19. What will it hear?</td>
<td>&quot;Not found&quot;</td>
</tr>
<tr>
<td>19</td>
<td>Think of orders 17, 18 and 19. Which sentence is true?</td>
<td>Every write that gets an OK is committed</td>
</tr>
</tbody></table>
<p>Solutions of the exercises:</p>
<ul>
<li><strong>Bring a cluster of five to a halt</strong> (<code>stop-five split:n2,n3@before</code>). Split the network, so that n2 and n3 can talk
only to each other, before order 2. A majority of five is three. If one more server fails, even the leader, three are
left and go on. But if the four running servers are split into two pairs, neither pair can commit a write. The cluster
stops rather than risk two different lists of orders.</li>
</ul>
<p>Mistakes to expect:</p>
<ul>
<li>&quot;Committed means that all servers have it.&quot; Point to n1, which lacks order 17.</li>
<li>&quot;A majority of the running servers is enough.&quot; A server cannot tell a crash from a broken cable, so both sides of a
cut would go on.</li>
<li>&quot;No answer means that the write failed.&quot; Compare orders 18 and 19.</li>
</ul>
<h3 id="2-who-leads-">2. Who leads?</h3><p>After this lesson, students can:</p>
<ul>
<li>Describe an election: timeout, candidate, votes, term.</li>
<li>Explain why a leader that was replaced cannot commit a write.</li>
<li>Predict which writes survive a change of leader.</li>
</ul>
<table>
<thead>
<tr>
<th>screen</th>
<th>question</th>
<th>answer</th>
</tr>
</thead>
<tbody><tr>
<td>7</td>
<td>Next, the timeout of n1 will end, and n1 will ask for votes. What will happen?</td>
<td>n1 does not win, however often it tries</td>
</tr>
<tr>
<td>11</td>
<td>Next, the shop sends order-22=paid to n5, which will store it and copy it to n4. Is that enough to commit the write?</td>
<td>No, it needs one more copy</td>
</tr>
<tr>
<td>13</td>
<td>Next, the network will be repaired, and the two leaders will hear from each other. Make a guess: which one will stay the leader?</td>
<td>n2, because its term is higher</td>
</tr>
<tr>
<td>14</td>
<td>n4 and n5 have order 22. The other three have order 23. What will the cluster keep?</td>
<td>Only order 23</td>
</tr>
<tr>
<td>16</td>
<td>Next, all three will become candidates at the same moment, and vote for themselves. A server has only one vote in each term. Who will lead in the end?</td>
<td>Nobody, even after many terms</td>
</tr>
</tbody></table>
<p>Solutions of the exercises:</p>
<ul>
<li><strong>Get two leaders in one term</strong> (<code>two-leaders restart:n2@between</code>). Restart n2, between the two elections. Two
majorities always share a server, here n2. A term has only one leader because that server votes only once. So a server
must remember its vote, even after a crash. Otherwise n2 would follow both leaders, and both could commit different
orders.</li>
<li><strong>Stop this cluster with one cut</strong> (<code>one-cut deafen:n3@before</code>). Let n3 reach the others, but not hear them, before
order 2. The heartbeats of n3 still arrive, so nobody starts an election. The followers even store the orders. But
their reports are lost, so n3 never knows that a majority has a write, and cannot commit it. As with every write that
gets no OK, the shop cannot know whether these orders will count. With the protection, n3 gives up, and the others
elect a new leader.</li>
</ul>
<p>Mistakes to expect:</p>
<ul>
<li>&quot;There is never more than one leader.&quot; There is at most one in each term. Several servers can believe that they lead.</li>
<li>&quot;The cluster merges the writes of both sides.&quot; Where the logs conflict, the followers take the leader&#39;s entries.</li>
<li>&quot;The last running server takes over.&quot; It cannot know that it is the last one.</li>
</ul>
<h3 id="3-when-may-a-leader-say-ok-">3. When may a leader say OK?</h3><p>After this lesson, students can:</p>
<ul>
<li>Tell &quot;stored&quot;, &quot;committed&quot; and &quot;confirmed&quot; apart.</li>
<li>Explain why followers delete entries, and when that is harmless.</li>
</ul>
<table>
<thead>
<tr>
<th>screen</th>
<th>question</th>
<th>answer</th>
</tr>
</thead>
<tbody><tr>
<td>3</td>
<td>Next, the network will be repaired. What will the log of n1 hold a moment later?</td>
<td>All three entries, in the same sequence as the leader</td>
</tr>
<tr>
<td>8</td>
<td>Next, the shop asks n2 about order 33. What will it hear?</td>
<td>&quot;Not found&quot;</td>
</tr>
<tr>
<td>9</td>
<td>Next, the network will be repaired. What will happen to the copy on n3?</td>
<td>n3 deletes it</td>
</tr>
<tr>
<td>12</td>
<td>n3 still has its own entry for order 33, from term 1. What will happen to that entry when the network is repaired this time?</td>
<td>It is deleted, just as before</td>
</tr>
</tbody></table>
<p>Solutions of the exercises:</p>
<ul>
<li><strong>Lose a write that has a copy</strong> (<code>lose-a-write split:n5,n4@before</code>). Split the network, so that n5 and n4 can talk
only to each other, just before the shop writes. Two servers have the order, but the other three are a majority, and
elect a leader that has never seen it. So waiting for one copy would not have helped. Only a majority shares a server
with every group that can elect a leader.</li>
<li><strong>Which protection saves the shop?</strong> (<code>save-the-write match_proposal_term</code>). Before it answers, a server checks the
term of the committed entry, not only its place. The place of order 35 is committed in the end, but with the empty
entry of the new leader in it. Only place and term together identify an entry.</li>
</ul>
<p>Mistakes to expect:</p>
<ul>
<li>&quot;The bug is that n3 deletes the entry.&quot; It does so in both runs. The bug is the early OK.</li>
<li>&quot;A leader should simply notice that it is cut off.&quot; That takes a timeout, and writes arrive in the meantime.</li>
</ul>
<h3 id="4-disks-that-lie">4. Disks that lie</h3><p>After this lesson, students can:</p>
<ul>
<li>Explain why a copy counts only after a sync.</li>
<li>Name a fault that hits all servers at once.</li>
<li>Say which faults Raft itself does not handle, and what an implementation must add.</li>
</ul>
<table>
<thead>
<tr>
<th>screen</th>
<th>question</th>
<th>answer</th>
</tr>
</thead>
<tbody><tr>
<td>4</td>
<td>Next, the power will fail in the whole building, and come back. What will the shop hear when it asks about order 41?</td>
<td>&quot;Not found&quot;</td>
</tr>
<tr>
<td>8</td>
<td>Next, the shop sends order-42=paid, and the sync will fail. The protection against this is off, so n1 will carry on with a second sync. That one will report success, and n1 will answer OK. After a power cut, what will the shop hear about order 42?</td>
<td>&quot;Not found&quot;</td>
</tr>
<tr>
<td>14</td>
<td>Two of the three disks say 100. What will the shop hear when it asks n1 for the price?</td>
<td>&quot;101&quot;</td>
</tr>
</tbody></table>
<p>Solutions of the exercises:</p>
<ul>
<li><strong>Lose a write that a majority has</strong> (<code>lose-without-sync power:n2@late</code>). Cut the power of n2, and restart it, just
after n3 has lost power. n2 had the order only in memory, so the power cut wipes it. n1 and n2 are a majority, and
neither knows of the order. With a sync before each answer, no power cut can undo a committed write.</li>
<li><strong>Which protection helps against this disk?</strong> (<code>which-disk-rule truncate_torn_tail</code>). When it starts, a server cuts an
incomplete entry off the end of its log. The half entry does no harm by itself, because nobody got an OK for it. But
it hides everything that is written after it. So a server must remove it before it writes again.</li>
</ul>
<p>Mistakes to expect:</p>
<ul>
<li>&quot;A crash loses everything that was not synced.&quot; A crash of the program does not. A power cut does.</li>
<li>&quot;The majority outvotes a damaged copy.&quot; Raft never compares the contents of entries.</li>
</ul>
<h3 id="5-who-may-lead-">5. Who may lead?</h3><p>After this lesson, students can:</p>
<ul>
<li>Say which of two logs is behind.</li>
<li>Argue from two overlapping majorities that a new leader has every committed write.</li>
</ul>
<table>
<thead>
<tr>
<th>screen</th>
<th>question</th>
<th>answer</th>
</tr>
</thead>
<tbody><tr>
<td>3</td>
<td>Order 51 is committed. The follower n2 has it, and the leader n1 does not. What will happen next?</td>
<td>n2 deletes the order</td>
</tr>
<tr>
<td>9</td>
<td>No committed write may be lost. So which server must Raft let win?</td>
<td>n1, because its last entry is from a newer term</td>
</tr>
<tr>
<td>10</td>
<td>n1 leads now. Which orders will the log of n3 hold a moment later?</td>
<td>Only order 54</td>
</tr>
</tbody></table>
<p>Solutions of the exercises:</p>
<ul>
<li><strong>Lose a committed write without a crash</strong> (<code>elect-the-wrong-one long:n1@before</code>). Cut n1 off for several timeouts,
just before the shop writes. n1 misses the order, and raises its term in one election after another. When it returns,
that term ends the leadership of n3, and n1 is the first to ask for votes. A high term says nothing about a log. That
is why the protection compares the terms of the last entries, not those of the servers.</li>
</ul>
<p>Mistakes to expect:</p>
<ul>
<li>&quot;The longest log wins.&quot; A leader that is cut off can collect any number of entries that are not committed.</li>
<li>&quot;The new leader collects missing entries from its followers.&quot; Other protocols do that. Raft chooses a leader that
lacks none.</li>
</ul>
<h3 id="6-an-old-answer">6. An old answer</h3><p>After this lesson, students can:</p>
<ul>
<li>Tell a stale answer from a lost write.</li>
<li>Explain why a leader must contact a majority before it answers a read.</li>
</ul>
<table>
<thead>
<tr>
<th>screen</th>
<th>question</th>
<th>answer</th>
</tr>
</thead>
<tbody><tr>
<td>2</td>
<td>Next, the shop asks the follower n1 for the price. The shop must never get an outdated price. What will n1 do?</td>
<td>Refuse to answer</td>
</tr>
<tr>
<td>5</td>
<td>Next, another page of the shop asks n3 for the price. What will it hear?</td>
<td>&quot;100&quot;</td>
</tr>
<tr>
<td>7</td>
<td>Next, the shop asks n3 for the price again. What will it hear this time?</td>
<td>Nothing</td>
</tr>
</tbody></table>
<p>Solutions of the exercises:</p>
<ul>
<li><strong>Which protections prevent this stale price?</strong> (<code>which-read-rule read_confirmation</code>). A leader waits for replies to a
new heartbeat before it answers. Asking a majority always works. Giving up after a timeout works here too, but only
because n3 has given up by the time the shop asks.</li>
<li><strong>Fool a leader that gives up in time</strong> (<code>old-price slow:n3@early isolate:n3@early</code>). Let the clock of n3 run at half
speed, a timeout before the price changes. Cut n3 off from all other servers, a timeout before the price changes. By
its slow clock, n3 has not waited long enough to give up. The others have already elected a leader, which confirms the
price 80. A rule that relies on a timeout is only as good as the clocks. Asking a majority needs no clock.</li>
</ul>
<p>Mistakes to expect:</p>
<ul>
<li>&quot;Reads change nothing, so any server can answer them.&quot; It can, if the application accepts stale answers.</li>
<li>&quot;An old value is always wrong.&quot; It is wrong only if the newer write was confirmed, or seen by another read, before the
read began.</li>
<li>&quot;A timeout is enough.&quot; That leads to a lease, which relies on clocks. The incident <code>lease-and-clock</code> shows how it
fails.</li>
</ul>
<h3 id="7-adding-and-replacing-servers">7. Adding and replacing servers</h3><p>After this lesson, students can:</p>
<ul>
<li>Show how a direct change of the voters allows two majorities that share no server.</li>
<li>State the rule of joint consensus.</li>
<li>Explain why a server with an empty disk must not vote.</li>
</ul>
<table>
<thead>
<tr>
<th>screen</th>
<th>question</th>
<th>answer</th>
</tr>
</thead>
<tbody><tr>
<td>4</td>
<td>Next, the shop sends order-71=paid. Will it be committed?</td>
<td>No, it takes three copies now</td>
</tr>
<tr>
<td>7</td>
<td>Next, the shop sends order 72 to n3, which has three of five voters and answers OK. Then it sends order 73 to the other side. What will n1 and n2 do?</td>
<td>Elect a leader, and answer OK</td>
</tr>
<tr>
<td>10</td>
<td>The old voters are n1, n2 and n3. Next, n3, n4 and n5 will store order 72. Is that enough to commit it?</td>
<td>No, only one of them is an old voter</td>
</tr>
<tr>
<td>14</td>
<td>Next, n1 will ask for votes. It lacks order 74. As in lesson 5, n2 refuses a candidate whose log is behind its own. Will n1 win?</td>
<td>Yes, n2 finds nothing wrong with n1</td>
</tr>
</tbody></table>
<p>Solutions of the exercises:</p>
<ul>
<li><strong>Lose a write while the cluster shrinks</strong> (<code>two-majorities split:n5,n4@before</code>). Split the network, so that n5 and n4
can talk only to each other, just before the voters change. n5 and its partner count three voters, and commit the
order. The other three servers still count five, and elect a leader. This time the smaller group has the new list.
Removing voters is as dangerous as adding them.</li>
</ul>
<p>Mistakes to expect:</p>
<ul>
<li>&quot;More servers always survive more crashes.&quot; Four survive one, as three do.</li>
<li>&quot;All servers switch to the new list at the same time.&quot; The list travels through the network like any entry.</li>
<li>&quot;Every direct change is unsafe.&quot; Adding or removing one voter at a time keeps the majorities overlapping. Thesis 4.1
describes that method.</li>
</ul>
<h3 id="8-sending-it-again">8. Sending it again</h3><p>After this lesson, students can:</p>
<ul>
<li>Explain why a client must retry, and why a retry can take effect twice.</li>
<li>Explain why the record of seen requests must be replicated.</li>
</ul>
<table>
<thead>
<tr>
<th>screen</th>
<th>question</th>
<th>answer</th>
</tr>
</thead>
<tbody><tr>
<td>3</td>
<td>The shop has sent &quot;add 10&quot; twice. Next, the network will be repaired, and the shop will ask for the credit. What will it hear?</td>
<td>&quot;10&quot;</td>
</tr>
<tr>
<td>6</td>
<td>Next, the shop will send its retry to n2, get an OK, and ask for the credit. What will it hear?</td>
<td>&quot;20&quot;</td>
</tr>
<tr>
<td>8</td>
<td>The shop sent the first write to n3, and the retry to n2. What will n2 answer when the shop asks for the credit?</td>
<td>&quot;10&quot;</td>
</tr>
</tbody></table>
<p>Solutions of the exercises:</p>
<ul>
<li><strong>Make one write count twice, without losing a message</strong> (<code>pay-twice slow:n1@before slow:n2@before</code>). Make the disk of
n1 very slow for a moment, just before the shop writes. Make the disk of n2 very slow for a moment, just before the
shop writes. One slow disk delays nothing, because the other two are a majority. With two, the OK comes after the shop
has stopped waiting. Nothing was lost, so both entries count. The shop cannot tell a slow cluster from a broken one,
however long it waits.</li>
</ul>
<p>Mistakes to expect:</p>
<ul>
<li>&quot;The leader can remember which requests it has seen.&quot; The retry often goes to another leader.</li>
<li>&quot;Equal writes are duplicates.&quot; A customer may really buy two vouchers. Only the ticket tells the cases apart.</li>
</ul>
<h3 id="9-on-a-majority-and-still-lost">9. On a majority, and still lost</h3><p>After this lesson, students can:</p>
<ul>
<li>Tell the story of Figure 8.</li>
<li>State the complete commit rule, and say why a new leader appends an empty entry.</li>
</ul>
<table>
<thead>
<tr>
<th>screen</th>
<th>question</th>
<th>answer</th>
</tr>
</thead>
<tbody><tr>
<td>5</td>
<td>Next, n1 will crash again, and n5 will return and ask for votes. Its log ends in term 2. The log of n3 ends with order 91, from term 1. Will n3 vote for n5?</td>
<td>Yes, its log is behind that of n5</td>
</tr>
<tr>
<td>8</td>
<td>Again, n1 will crash, and n5 will return. What will happen to order 91 this time?</td>
<td>It is deleted</td>
</tr>
<tr>
<td>11</td>
<td>Next, n1 will crash, and n5 will return and ask for votes. Can it win now?</td>
<td>No, it gets at most two votes</td>
</tr>
</tbody></table>
<p>Solutions of the exercises:</p>
<ul>
<li><strong>Figure 8 with only three servers</strong> (<code>three-servers crash:n1@between</code>). Crash n1, just after n2 has stored order 93.
n1 counts two of three copies, and commits order 93. But the log of n2 still ends in term 1, so n2 votes for n3, and
deletes the order. A moment earlier, nothing is committed yet. A moment later, n3 cannot win.</li>
</ul>
<p>Mistakes to expect:</p>
<ul>
<li>&quot;An entry on a majority is committed.&quot; Only if it got there in its own term, or if a later entry is committed.</li>
<li>&quot;The rule saves the entry.&quot; The entry is deleted in both runs. The rule only keeps the leader from promising it.</li>
</ul>
<!-- end -->

<h2 id="write-your-own-lesson">Write your own lesson</h2><ol>
<li>Copy a file in <code>lab/lessons</code>, and give it the next number and a new <code>name</code>. The format (<code>lab/lessons/README.md</code>)
lists all fields.</li>
<li>Build each part&#39;s experiment in the lab, and copy its JSON. <code>bin/raftly-lab story FILE</code> prints the keys and texts of
its steps, to which your screens refer.</li>
<li>Write one idea on each screen, and introduce each new word in bold. Give wrong choices that a student might believe,
and say in their feedback why they fail.</li>
<li>Try your exercises with <code>raftly-lab grade</code>. This needs no build.</li>
<li>Run <code>RAFTLY_REGENERATE=1 build/release/bin/lab_test --gtest_filter=&#39;*Lesson*&#39;</code>. The tests check that each screen
finds its step, and that each exercise is solved by its solution but not by its start. If an explanation names a
server, they ask you for a proof that holds for every right attempt. They also add your lesson to this page.</li>
<li>Run <code>tools/web.sh build</code> and <code>make lab</code> to see the lesson in the browser. <code>tools/web.sh layout</code> checks that its
pictures are legible on a phone.</li>
</ol>
<h2 id="licence">Licence</h2><p>The lessons, these notes and the pictures that the lab draws are part of Raftly, under the MIT licence (<code>LICENSE</code>).
You may copy, change, translate and publish them, also in paid courses, without asking. The licence has one condition:
include its copyright notice and its permission notice with every copy or substantial part. There is no warranty.</p>
`;function s(){return e.useEffect(()=>document.getElementById(location.hash.slice(1))?.scrollIntoView(),[]),t.jsx("article",{className:"notes",dangerouslySetInnerHTML:{__html:n}})}export{s as NotesPage};
